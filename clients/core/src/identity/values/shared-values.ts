// Stores what a person's devices share besides messages, such as read markers, drafts and settings. Each shared value
// has a version and replaces the value before it (docs/internals/adr/0031-values-between-own-devices.md). Sections that
// only later releases know are kept too.

import {
  type Bytes,
  bytesUpTo,
  decodeCbor,
  encodeCbor,
  map,
  oneOf,
  type Ref,
  type Schema,
  SHARED_SECTIONS_MAX,
  SHARED_VALUE_BYTES_MAX,
  SHARED_VERSION_AHEAD_MAX_MS,
  type SharedValue,
  uint,
} from '@rockpool/protocol';
import type { StorePort } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import { Section } from './section.ts';

const rowSchema = map({ v: oneOf(1), version: uint(), value: bytesUpTo(SHARED_VALUE_BYTES_MAX) });
const ROW_BYTES_MAX = SHARED_VALUE_BYTES_MAX + 64;
/** Section names and keys are restricted, because they become part of the row keys in the store. */
const NAME = /^[0-9a-z.]+$/;
const NOTHING = new Uint8Array(0);

type Value = object | string | number | undefined;

export interface SharedValuesDeps {
  readonly store: StorePort;
  readonly writer: RowWriter;
  readonly user: Ref;
  /** Returns the servers' time, as far as it is known. */
  nowMs(): number;
  /** This is called when values were changed, either on this device or by the device `from` (hex). */
  onChanged(section: string, keys: readonly string[], from: string | undefined): void;
}

export class SharedValues {
  readonly sections = new Map<string, Section>();
  readonly #deps: SharedValuesDeps;
  readonly #prefix: string;

  constructor(deps: SharedValuesDeps) {
    this.#deps = deps;
    this.#prefix = rowKeys.shared(deps.user[1]);
  }

  async load(): Promise<void> {
    for (const [rowKey, row] of await this.#deps.store.list(this.#prefix)) {
      const [section = '', key = ''] = rowKey.slice(this.#prefix.length).split('/');
      const decoded = decodeCbor(row, rowSchema, ROW_BYTES_MAX);
      if (!decoded.ok) continue;
      this.#sectionOf(section).merge([key, decoded.value.version, decoded.value.value]);
    }
  }

  keys(section: string): readonly string[] {
    return [...(this.sections.get(section)?.values.keys() ?? [])];
  }

  /** Returns 0 if the value does not exist. */
  version(section: string, key: string): number {
    return this.sections.get(section)?.values.get(key)?.[1] ?? 0;
  }

  /** Returns undefined if the value was removed or does not match the schema. */
  get<T>(section: string, key: string, schema: Schema<T>): T | undefined {
    const value = this.sections.get(section)?.values.get(key)?.[2];
    const decoded = value && decodeCbor(value, schema, SHARED_VALUE_BYTES_MAX);
    return decoded?.ok ? decoded.value : undefined;
  }

  /**
   * Replaces a value on all devices, or removes it if `value` is undefined. The new version is higher than the old
   * version, even if the old version came from a clock that is ahead. Rejects if the store is full, but the other
   * devices still get the value.
   */
  set(section: string, key: string, value: Value): Promise<void> {
    const version = Math.max(Math.floor(this.#deps.nowMs()), this.version(section, key) + 1);
    return this.raise(section, key, version, value);
  }

  /** Works like `set`, but the caller chooses the version. Does nothing if a higher version is known. */
  raise(section: string, key: string, version: number, value?: Value): Promise<void> {
    const bytes = value === undefined ? NOTHING : encodeCbor(value);
    return this.#merge(section, [[key, version, bytes]], undefined);
  }

  /** Copies the value of the key `from` to the key `to`, unless `to` has a newer value. */
  copy(section: string, from: string, to: string): Promise<void> {
    const [, version, bytes] = this.sections.get(section)?.values.get(from) ?? [from, 0, NOTHING];
    return this.#merge(section, [[to, version, bytes]], undefined);
  }

  /** Merges the values that the person's other device `from` (hex) has sent. */
  receive(section: string, values: readonly SharedValue[], from: string): Promise<void> {
    const hasSpace = this.sections.has(section) || this.sections.size < SHARED_SECTIONS_MAX;
    const versionMax = this.#deps.nowMs() + SHARED_VERSION_AHEAD_MAX_MS;
    const valid = values.filter(([key, version]) => NAME.test(key) && version <= versionMax);
    if (!hasSpace || !NAME.test(section) || valid.length === 0) return Promise.resolve();
    return this.#merge(section, valid, from);
  }

  async #merge(name: string, values: readonly SharedValue[], from: string | undefined) {
    const section = this.#sectionOf(name);
    const keys = [...new Set(values.flatMap((value) => section.merge(value)))];
    if (keys.length === 0) return;
    const writes = keys.map((key) => {
      const stored = section.values.get(key);
      const write = mustErasePrevious(name, stored) ? 'erase' : 'put';
      return this.#deps.writer[write](`${this.#prefix}${name}/${key}`, rowOf(stored));
    });
    this.#deps.onChanged(name, keys, from);
    await Promise.all(writes);
  }

  #sectionOf(name: string): Section {
    const section = this.sections.get(name) ?? new Section();
    this.sections.set(name, section);
    return section;
  }
}

/**
 * Returns whether the previous value is sensitive, and so must be erased from the disk instead of just overwritten.
 * That applies to any draft, and to a removed value that had a file name or a welcome's secrets.
 */
function mustErasePrevious(section: string, stored: SharedValue | undefined): boolean {
  return (
    section === 'draft' ||
    (['transfer', 'link', 'welcome'].includes(section) && !stored?.[2].length)
  );
}

function rowOf(stored: SharedValue | undefined): Bytes | undefined {
  return stored && encodeCbor({ v: 1, version: stored[1], value: stored[2] });
}
