// What a person's devices share about one pool.

import {
  FULL_NAME_BYTES_MAX,
  fromHex,
  lines,
  MESSAGE_TEXT_BYTES_MAX,
  map,
  oneOf,
  type Ref,
  slotOf,
  text,
  toHex,
} from '@rockpool/protocol';
import type { Ignored } from '../view.ts';
import type { SharedValues } from './shared-values.ts';

/** Hex digits of a random id that are enough to tell it from the others of one person. */
const SHORT_ID_DIGITS = 16;
const listedShape = map({ name: text(FULL_NAME_BYTES_MAX) });
const draftShape = lines(MESSAGE_TEXT_BYTES_MAX);
const ignoredShape = oneOf('muted', 'blocked');
const bitShape = oneOf(0, 1);

/** The pools that the person's devices have listed. */
export function listedPools(values: SharedValues): readonly Ref[] {
  return values.keys('pool').flatMap((key) => {
    const id = fromHex(key);
    const isListed = id?.length === 32 && values.get('pool', key, listedShape) !== undefined;
    return isListed ? [[slotOf(id), id] as const] : [];
  });
}

export class PoolValues {
  readonly #values: SharedValues;
  readonly #pool: string;
  readonly #marks: string;

  constructor(values: SharedValues, pool: Ref) {
    this.#values = values;
    this.#pool = toHex(pool[1]);
    this.#marks = `read.${this.#pool.slice(0, SHORT_ID_DIGITS)}`;
  }

  /** Whether one of these values is about this pool. */
  isAmong(section: string, keys: readonly string[]): boolean {
    return section === this.#marks || keys.some((key) => key.startsWith(this.#pool));
  }

  /** The name under which another device knows the pool. */
  get listedName(): string | undefined {
    return this.#values.get('pool', this.#pool, listedShape)?.name || undefined;
  }

  /** Puts the pool on the person's list, or takes it off. */
  async list(isMember: boolean, name = this.listedName ?? ''): Promise<void> {
    const listed = this.#values.get('pool', this.#pool, listedShape);
    if (listed?.name === (isMember ? name : undefined)) return;
    await this.#values.set('pool', this.#pool, isMember ? { name } : undefined);
  }

  get draft(): string {
    return this.#values.get('draft', this.#pool, draftShape) ?? '';
  }

  async setDraft(draft: string): Promise<void> {
    if (draft !== this.draft) await this.#values.set('draft', this.#pool, draft);
  }

  /** Whether the person's always-on devices take part in the pool. */
  get isKept(): boolean {
    return this.#values.get('keep', this.#pool, bitShape) !== 0;
  }

  setKept(isKept: boolean): Promise<void> {
    return this.#values.set('keep', this.#pool, isKept ? 1 : 0);
  }

  /** The users (hex) that the person muted or blocked. */
  ignored(): ReadonlyMap<string, Ignored> {
    const prefix = `${this.#pool}.`;
    const ignored = new Map<string, Ignored>();
    for (const key of this.#values.keys('ignored').toSorted()) {
      const how = key.startsWith(prefix) && this.#values.get('ignored', key, ignoredShape);
      if (how) ignored.set(key.slice(prefix.length), how);
    }
    return ignored;
  }

  setIgnored(user: string, how: Ignored | undefined): Promise<void> {
    return this.#values.set('ignored', `${this.#pool}.${user}`, how);
  }

  /** How many records of a log the person has read. The mark is the version of its value, so it cannot go back. */
  readLength(logKey: string): number {
    return this.#values.version(this.#marks, markKey(logKey));
  }

  markRead(logKey: string, length: number): Promise<void> {
    return this.#values.raise(this.#marks, markKey(logKey), length);
  }
}

/** With the device, because a member could choose the incarnation of another one's log. */
function markKey(logKey: string): string {
  return logKey
    .split('/')
    .map((id) => id.slice(0, SHORT_ID_DIGITS))
    .join('.');
}
