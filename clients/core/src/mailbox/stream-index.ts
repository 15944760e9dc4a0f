// Maps the streams of a namespace to the logs and files that they contain, as far as this device can decrypt their
// labels.

import { type Bytes, toHex } from '@rockpool/protocol';
import { logKeyOf } from '../records/logs/device-log.ts';
import { entryId } from '../records/logs/entry-id.ts';
import { type Label, SHORT_ID_BYTES } from './forms.ts';
import type { KeyReader, OpenKey } from './key-reader.ts';
import type { Namespace, Stream } from './namespace.ts';

export interface Source {
  readonly stream: Stream;
  readonly layer: Label[0];
  readonly key: OpenKey;
}

/** The outer key is a log key or an entry id, and the inner key is a stream id. */
type ByName = Map<string, Map<string, Omit<Source, 'stream'>>>;

export class StreamIndex {
  readonly #namespace: Namespace;
  readonly #keys: KeyReader;
  readonly #logs: ByName = new Map();
  readonly #files: ByName = new Map();
  /**
   * Maps a stream id to where the stream is indexed: `#logs` or `#files`, and the key in that map. The value is
   * undefined while the stream's label is being decrypted, and if the label is invalid.
   */
  readonly #labelled = new Map<string, readonly [ByName, string] | undefined>();
  /**
   * Only the streams in this set have changed since the last update. Tracking them keeps updates cheap, because an
   * upload of many files updates the index after each file.
   */
  readonly #changed = new Set<string>();
  /**
   * Maps the id of each key that this device lacks to the streams encrypted with it. `name` is the name of one of them,
   * by which the key is looked up.
   */
  readonly #streamsByMissingKey = new Map<
    string,
    { readonly name: Bytes; readonly ids: Set<string> }
  >();
  /** Remembers the namespace's `streams` map from the last update, to detect that the map was replaced. */
  #streams: Namespace['streams'] | undefined;
  readonly #opening = new Set<Promise<unknown>>();

  constructor(namespace: Namespace, keys: KeyReader) {
    this.#namespace = namespace;
    this.#keys = keys;
    namespace.onStream = (id) => this.#changed.add(id);
  }

  /** Decrypts the labels of new streams, and forgets the streams that were deleted. */
  async update(): Promise<void> {
    const { streams } = this.#namespace;
    const isReplaced = streams !== this.#streams;
    if (isReplaced) this.#streamsByMissingKey.clear();
    for (const id of isReplaced ? [...this.#labelled.keys(), ...streams.keys()] : this.#changed) {
      const stream = streams.get(id);
      if (stream === undefined) this.#forget(id);
      else if (!this.#labelled.has(id) && ['records', 'file'].includes(stream.kind)) {
        const keyId = toHex(stream.name.subarray(0, SHORT_ID_BYTES));
        const waiting = this.#streamsByMissingKey.get(keyId) ?? {
          name: stream.name,
          ids: new Set<string>(),
        };
        this.#streamsByMissingKey.set(keyId, waiting);
        waiting.ids.add(id);
      }
    }
    this.#streams = streams;
    this.#changed.clear();
    for (const [keyId, { name, ids }] of this.#streamsByMissingKey) {
      const key = this.#keys.of(name);
      if (key === undefined) continue;
      this.#streamsByMissingKey.delete(keyId);
      const listed = [...ids].flatMap((id) => streams.get(id) ?? []);
      const opening = Promise.all(listed.map((stream) => this.#add(stream, key))).finally(() =>
        this.#opening.delete(opening),
      );
      this.#opening.add(opening);
    }
    await Promise.all(this.#opening);
  }

  async #add({ id, kind, name }: Stream, key: OpenKey): Promise<void> {
    this.#labelled.set(id, undefined);
    const label = await key.cipher.labelOf(name);
    if (label === undefined || (label[0] === 'file') !== (kind === 'file')) return;
    // The stream may have been deleted while its label was being decrypted.
    if (!this.#labelled.has(id)) return;
    const [layer, device, incarnation, seq] = label;
    const logKey = logKeyOf(device, incarnation);
    const [byName, of] =
      layer === 'file' ? [this.#files, entryId(logKey, seq)] : [this.#logs, logKey];
    byName.set(of, (byName.get(of) ?? new Map()).set(id, { layer, key }));
    this.#labelled.set(id, [byName, of]);
  }

  #forget(id: string): void {
    const [byName, of = ''] = this.#labelled.get(id) ?? [];
    this.#labelled.delete(id);
    byName?.get(of)?.delete(id);
    if (byName?.get(of)?.size === 0) byName.delete(of);
  }

  /** Returns the id of the entry whose file a listed stream contains. */
  entryOf({ id }: Stream): string | undefined {
    return this.#labelled.get(id)?.[1];
  }

  /** Works like `entryOf`, but the stream need not be listed. */
  async readLabel({ name }: Stream): Promise<string | undefined> {
    const label = await this.#keys.of(name)?.cipher.labelOf(name);
    return label?.[0] === 'file' ? entryId(logKeyOf(label[1], label[2]), label[3]) : undefined;
  }

  /** Returns whether some streams are encrypted with a key that this device lacks. */
  get hasLocked(): boolean {
    return this.#streamsByMissingKey.size > 0;
  }

  logKeys(): readonly string[] {
    return [...this.#logs.keys()];
  }

  /** Returns the entries whose files are at least partly in the namespace. */
  fileEntries(): readonly string[] {
    return [...this.#files.keys()];
  }

  ofLog(logKey: string): readonly Source[] {
    return this.#sources(this.#logs, logKey);
  }

  ofFile(entry: string): readonly Source[] {
    return this.#sources(this.#files, entry);
  }

  #sources(byName: ByName, name: string): readonly Source[] {
    const sources: Source[] = [];
    for (const [id, source] of byName.get(name) ?? []) {
      const stream = this.#namespace.streams.get(id);
      if (stream !== undefined) sources.push({ ...source, stream });
    }
    return sources;
  }
}
