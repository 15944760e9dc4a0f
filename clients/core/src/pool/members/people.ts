// Names and colours of a pool's people: chosen in records, or generated from their ids. Returns the same
// object for a person until something changes.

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
  /** The `nameKey` of each person whose name has arrived, and the same the other way round. */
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

  /** The name that the person has in other pools too. */
  usual(userId: string): NameTag {
    return this.tag(userId) ?? friendlyName(fromHex(userId) ?? new Uint8Array(0));
  }

  /** Returns the namesakes of the old and the new name, whose distinct names may have changed. */
  onRenamed(userId: string): readonly string[] {
    this.#views.delete(userId);
    const before = this.#calledLike(userId);
    before.delete(userId);
    if (before.size === 0) this.#usersByKey.delete(this.#keys.get(userId) ?? '');
    this.#keys.delete(userId);
    const name = this.aliases.of(userId) ?? this.tag(userId)?.name;
    if (name !== undefined) {
      this.#keys.set(userId, nameKey(name));
      this.#usersByKey.set(nameKey(name), this.#calledLike(userId).add(userId));
    }
    return this.#outdate([...before, ...this.#calledLike(userId)]);
  }

  /** Somebody has joined or left. Returns the people who have got or lost a distinct name by that. */
  onMemberChanged(userId: string): readonly string[] {
    return this.#outdate([...this.#calledLike(userId)]);
  }

  #calledLike(userId: string): Set<string> {
    const key = this.#keys.get(userId);
    return (key === undefined ? undefined : this.#usersByKey.get(key)) ?? new Set();
  }

  /** Former members do not count, or whoever returns with a new account would be their own namesake for ever. */
  #hasNamesake(userId: string): boolean {
    for (const other of this.#calledLike(userId))
      if (other !== userId && this.#isMember(other)) return true;
    return false;
  }

  #outdate(userIds: readonly string[]): readonly string[] {
    return userIds.filter((userId) => {
      const hadNamesake = this.#views.get(userId)?.distinctName !== undefined;
      return hadNamesake !== this.#hasNamesake(userId) && this.#views.delete(userId);
    });
  }

  tag(userId: string): NameTag | undefined {
    return this.#tags.get(userId)?.tag;
  }

  /** Sets a person's name and colour. False if a newer record has set them, or nothing changes. */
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

/** The entry with the current names of these users (hex). The entry itself if it names none of them. */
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
