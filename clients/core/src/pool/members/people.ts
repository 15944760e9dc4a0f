// Names and colours of a pool's people: chosen in records, or generated from their ids. Returns the same
// object for a person until something changes.

import { friendlyName, fromHex, isFriendlyName } from '@rockpool/protocol';
import { compareKeys, type TimelineKey } from '../../records/timeline.ts';
import type { Entry, PersonView } from '../../view/entries.ts';
import { Aliases } from './aliases.ts';

export interface NameTag {
  readonly name: string;
  readonly hue: number;
}

export class People {
  readonly aliases = new Aliases();
  readonly #tags = new Map<string, { readonly key: TimelineKey; readonly tag: NameTag }>();
  readonly #views = new Map<string, PersonView>();

  person(userId: string): PersonView {
    const held = this.#views.get(userId);
    if (held !== undefined) return held;
    const { name: usual, hue } = this.usual(userId);
    const name = this.aliases.of(userId) ?? usual;
    const isNameUnknown = !this.#tags.has(userId) && name === usual;
    const view = {
      userId,
      name,
      hue,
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

  onAliasChanged(userId: string): void {
    this.#views.delete(userId);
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
  const named: Partial<Record<'author' | 'by' | 'whisperTo', PersonView>> = entry;
  let renamed = entry;
  for (const field of ['author', 'by', 'whisperTo'] as const) {
    const before = named[field];
    if (before === undefined || !users.has(before.userId)) continue;
    const person = people.person(before.userId);
    renamed = { ...renamed, [field]: 'isMe' in before ? { ...person, isMe: before.isMe } : person };
  }
  return renamed;
}
