// Implements blobs whose content is a person's own file or folder, read in place. Each such blob has a descriptor file
// beside the other blobs, which says where the original is.

import { open, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { FileSource } from '@rockpool/client-core';
import type { Bytes } from '@rockpool/protocol';
import { syncDirectory } from '@rockpool/storage';
import { decodeOriginal, encodeOriginal, type Original } from '../originals/original.ts';
import { firstChange, sourceOfOriginal } from '../originals/read-original.ts';

const EXTENSION = '.original';
/** The descriptor of a large folder takes megabytes, so only the descriptors in use stay in memory. */
const LOADED_MAX = 32;

interface Loaded {
  readonly original: Original;
  readonly source: FileSource;
}

export class InPlaceOriginals {
  readonly #directory: string;
  /** The map's keys are blob names, least recently used first. A value resolves to undefined for a damaged descriptor. */
  readonly #loaded = new Map<string, Promise<Loaded | undefined>>();
  #names: Promise<Set<string>> | undefined;

  constructor(directory: string) {
    this.#directory = directory;
  }

  names(): Promise<Set<string>> {
    this.#names ??= readdir(this.#directory).then((files) => {
      const records = files.filter((file) => file.endsWith(EXTENSION));
      return new Set(records.map((file) => file.slice(0, -EXTENSION.length)));
    });
    return this.#names;
  }

  async has(name: string): Promise<boolean> {
    return (await this.names()).has(name);
  }

  /**
   * The write need not be atomic. The engine stores its row afterwards, so a descriptor that a crash truncates belongs
   * to no file.
   */
  async add(name: string, original: Original): Promise<void> {
    (await this.names()).add(name);
    const record = await open(this.#pathOf(name), 'w', 0o600);
    try {
      await record.writeFile(encodeOriginal(original));
      await record.sync();
    } finally {
      await record.close();
    }
    await syncDirectory(this.#directory);
  }

  async remove(name: string): Promise<void> {
    this.#loaded.delete(name);
    if ((await this.names()).delete(name)) await rm(this.#pathOf(name), { force: true });
  }

  /** Checks every file of the original, and returns undefined if any file has changed. */
  async size(name: string): Promise<number | undefined> {
    const loaded = await this.#load(name);
    if (loaded === undefined || (await firstChange(loaded.original)) !== undefined)
      return undefined;
    return loaded.source.size;
  }

  /** Checks the files that the read touches, and returns no bytes if any of those files has changed. */
  async read(name: string, offset: number, length: number): Promise<Bytes> {
    const loaded = await this.#load(name);
    // The engine treats missing bytes as the sign that the original is lost, and tells the person.
    const bytes = await loaded?.source.read(offset, length).catch(() => undefined);
    return bytes ?? new Uint8Array(0);
  }

  #load(name: string): Promise<Loaded | undefined> {
    const loading = this.#loaded.get(name) ?? this.#readRecord(name);
    this.#loaded.delete(name);
    this.#loaded.set(name, loading);
    const [oldest = ''] = this.#loaded.keys();
    if (this.#loaded.size > LOADED_MAX) this.#loaded.delete(oldest);
    return loading;
  }

  async #readRecord(name: string): Promise<Loaded | undefined> {
    try {
      const original = decodeOriginal(await readFile(this.#pathOf(name)));
      return original && { original, source: sourceOfOriginal(original, name) };
    } catch {
      // The failure is not cached, because its cause may be temporary, such as a lack of file descriptors.
      this.#loaded.delete(name);
      return undefined;
    }
  }

  #pathOf(name: string): string {
    return join(this.#directory, name + EXTENSION);
  }
}
