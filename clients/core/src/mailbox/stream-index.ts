// Which log or file each stream of a box has, as far as this device can open the labels.

import { logKeyOf } from '../records/logs/device-log.ts';
import { entryId } from '../records/logs/entry-id.ts';
import type { Box, Stream } from './box.ts';
import type { Label } from './forms.ts';
import type { Keys, OpenKey } from './keys.ts';

export interface Source {
  readonly stream: Stream;
  readonly layer: Label[0];
  readonly key: OpenKey;
}

/** By log key or entry id, and then by stream. */
type ByName = Map<string, Map<string, Omit<Source, 'stream'>>>;

export class StreamIndex {
  readonly #box: Box;
  readonly #keys: Keys;
  readonly #logs: ByName = new Map();
  readonly #files: ByName = new Map();
  /** By stream: the reading of its label. */
  readonly #labelled = new Map<string, Promise<void>>();

  constructor(box: Box, keys: Keys) {
    this.#box = box;
    this.#keys = keys;
  }

  /** Opens the labels of new streams, and forgets the streams that are gone. */
  async update(): Promise<void> {
    const { streams } = this.#box;
    const gone = [...this.#labelled.keys()].filter((id) => !streams.has(id));
    for (const id of gone) this.#labelled.delete(id);
    for (const byName of gone.length > 0 ? [this.#logs, this.#files] : []) {
      for (const [name, sources] of byName) {
        for (const id of sources.keys()) if (!streams.has(id)) sources.delete(id);
        if (sources.size === 0) byName.delete(name);
      }
    }
    for (const stream of streams.values()) {
      const isNew =
        (stream.kind === 'records' || stream.kind === 'file') && !this.#labelled.has(stream.id);
      const key = isNew ? this.#keys.of(stream.name) : undefined;
      if (key !== undefined) this.#labelled.set(stream.id, this.#add(stream, key));
    }
    await Promise.all(this.#labelled.values());
  }

  async #add({ id, kind, name }: Stream, key: OpenKey): Promise<void> {
    const label = await key.cipher.labelOf(name);
    if (label === undefined || (label[0] === 'file') !== (kind === 'file')) return;
    const [layer, device, incarnation, seq] = label;
    const logKey = logKeyOf(device, incarnation);
    const [byName, of] =
      layer === 'file' ? [this.#files, entryId(logKey, seq)] : [this.#logs, logKey];
    byName.set(of, (byName.get(of) ?? new Map()).set(id, { layer, key }));
  }

  logKeys(): readonly string[] {
    return [...this.#logs.keys()];
  }

  /** The entries whose files are there, at least in part. */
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
    return [...(byName.get(name) ?? [])].flatMap(([id, source]) => {
      const stream = this.#box.streams.get(id);
      return stream === undefined ? [] : [{ ...source, stream }];
    });
  }
}
