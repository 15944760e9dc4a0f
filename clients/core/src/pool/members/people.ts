// Provides the names and colours of a pool's people, which are chosen in records or generated from their ids. The same
// object is returned for a person until something changes.

import { friendlyName, fromHex, isFriendlyName } from '@rockpool/protocol';
import { compareKeys, type TimelineKey } from '../../records/timeline.ts';
import type { Entry, PersonView } from '../../view/entries.ts';
import { nameKey, withFingerprint } from '../../view/shared-names.ts';
import { Aliases } from './aliases.ts';

export interface NameTag {
  readonly name: string;
  readonly hue: number;
}

export class People {
  readonly aliases = new Aliases();
  readonly #tags = new Map<string, { readonly key: TimelineKey; readonly tag: NameTag }>();
  readonly #views = new Map<string, PersonView>();
  /** `#keys` maps each user whose name has arrived to the name's `nameKey`, and `#usersByKey` is the reverse map. */
  readonly #keys = new Map<string, string>();
  readonly #usersByKey = new Map<string, Set<string>>();
  readonly #isMember: (userId: string) => boolean;

  constructor(isMember: (userId: string) => boolean) {
    this.#isMember = isMember;
  }

  person(userId: string): PersonView {
    const stored = this.#views.get(userId);
    if (stored !== undefined) return stored;
    const { name: usual, hue } = this.usual(userId);
    const name = this.aliases.of(userId) ?? usual;
    const isNameUnknown = !this.#tags.has(userId) && name === usual;
    const view = {
      userId,
      name,
      hue,
      ...(this.#hasNamesake(userId) && { distinctName: withFingerprint({ userId, name }) }),
      ...(isFriendlyName(name) && { hasInventedName: true }),
      ...(isNameUnknown && { isNameUnknown }),
    };
    this.#views.set(userId, view);
    return view;
  }

  /** Returns the person's profile name and colour, ignoring any alias that they have in this pool. */
  usual(userId: string): NameTag {
    return this.tag(userId) ?? friendlyName(fromHex(userId) ?? new Uint8Array(0));
  }

  /** Handles a rename. Returns the people whose names have become ambiguous or unique, which changes `distinctName`. */
  onRenamed(userId: string): readonly string[] {
    this.#views.delete(userId);
    const before = this.#usersWithSameName(userId);
    before.delete(userId);
    if (before.size === 0) this.#usersByKey.delete(this.#keys.get(userId) ?? '');
    this.#keys.delete(userId);
    const name = this.aliases.of(userId) ?? this.tag(userId)?.name;
    if (name !== undefined) {
      this.#keys.set(userId, nameKey(name));
      this.#usersByKey.set(nameKey(name), this.#usersWithSameName(userId).add(userId));
    }
    return this.#invalidateDistinctNames([...before, ...this.#usersWithSameName(userId)]);
  }

  /** Must be called when a user has joined or left. Returns the people whose names have become ambiguous or unique. */
  onMemberChanged(userId: string): readonly string[] {
    return this.#invalidateDistinctNames([...this.#usersWithSameName(userId)]);
  }

  #usersWithSameName(userId: string): Set<string> {
    const key = this.#keys.get(userId);
    return (key === undefined ? undefined : this.#usersByKey.get(key)) ?? new Set();
  }

  /**
   * Returns true if another current member has the same name. Former members do not count, or somebody who returns with
   * a new account would clash with their own old name for ever.
   */
  #hasNamesake(userId: string): boolean {
    for (const other of this.#usersWithSameName(userId))
      if (other !== userId && this.#isMember(other)) return true;
    return false;
  }

  #invalidateDistinctNames(userIds: readonly string[]): readonly string[] {
    return userIds.filter((userId) => {
      const hadNamesake = this.#views.get(userId)?.distinctName !== undefined;
      return hadNamesake !== this.#hasNamesake(userId) && this.#views.delete(userId);
    });
  }

  tag(userId: string): NameTag | undefined {
    return this.#tags.get(userId)?.tag;
  }

  /** Sets a person's name and colour. Returns false if a newer record has set them, or if nothing changes. */
  setTag(userId: string, key: TimelineKey, tag: NameTag): boolean {
    const before = this.#tags.get(userId);
    if (before !== undefined && compareKeys(before.key, key) > 0) return false;
    if (
      before?.tag.name === tag.name &&
      before.tag.hue === tag.hue &&
      compareKeys(before.key, key) === 0
    )
      return false;
    this.#tags.set(userId, { key, tag });
    this.#views.delete(userId);
    return true;
  }
}

/** Returns the entry with the current names of these users (hex ids), or the entry itself if it names none of the users. */
export function withNames<E extends Entry>(
  entry: E,
  users: ReadonlySet<string>,
  people: People,
): E {
  const named: Partial<Record<'author' | 'by' | 'whisperTo' | 'whom', PersonView>> = entry;
  let renamed = entry;
  for (const field of ['author', 'by', 'whisperTo', 'whom'] as const) {
    const before = named[field];
    if (before === undefined || !users.has(before.userId)) continue;
    const person = people.person(before.userId);
    renamed = { ...renamed, [field]: 'isMe' in before ? { ...person, isMe: before.isMe } : person };
  }
  return renamed;
}
