// [BOX-16] Describes a pool's offered files as the mailbox needs them: their tags, their ciphers and the format of a
// block.

import { BLOCK_BYTES, type Bytes, toHex } from '@rockpool/protocol';
import { MAILBOX_ITEM_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import type { Clock } from '../base/ports.ts';
import type { SharedFile } from '../blocks/files/shared-file.ts';
import type { UnshownEntry } from '../pool/entries/pool-files.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import { positionOfEntry } from '../records/logs/entry-id.ts';
import type { FileEntry } from '../view/entries.ts';
import type { Cipher, Place } from './cipher.ts';
import type { OpenKey } from './key-reader.ts';
import { QUICK_REQUEST_MS } from './limits.ts';
import { tagOf } from './statuses.ts';

export interface OfferedFile {
  readonly entry: FileEntry | (UnshownEntry & { readonly whisperTo?: undefined });
  readonly file: SharedFile;
  readonly tag: Bytes;
  readonly tagHex: string;
  /** The key is set if the file is whispered. */
  readonly whisperKey: Bytes | undefined;
}

type Tag = Pick<OfferedFile, 'tag' | 'tagHex'>;
/** The map's keys are entry ids. */
type Tags = Map<string, Tag>;

const HASH_BYTES = 32;

export class Offers {
  readonly #openPool: OpenPool;
  readonly #isForBackup: boolean;
  readonly #tags: Tags = new Map();

  /** With `isForBackup`, files that have no message in the timeline are left out, because they only need delivering. */
  constructor(openPool: OpenPool, { isForBackup = false } = {}) {
    this.#openPool = openPool;
    this.#isForBackup = isForBackup;
  }

  /** Returns the offers oldest first, with the files that have no timeline entry at the end. */
  all(): readonly OfferedFile[] {
    const { entries, files, deps, privateMessages } = this.#openPool;
    const unshown = this.#isForBackup ? [] : files.unshown();
    const all: OfferedFile['entry'][] = [...entries.fileEntries(), ...unshown];
    const offers: OfferedFile[] = [];
    for (const entry of all) {
      const file = deps.swarm.file(files.ofEntry(entry.id)?.id ?? '');
      const whisperKey = entry.whisperTo && privateMessages?.keyOf(positionOfEntry(entry.id));
      if (file === undefined || (entry.whisperTo && whisperKey === undefined)) continue;
      offers.push(new Offer(entry, file, whisperKey, this.#tags));
    }
    if (this.#tags.size > 2 * all.length) this.#tags.clear();
    return offers;
  }
}

/** An offer's tag is computed on first use, because most old files never need a tag. */
class Offer implements OfferedFile {
  readonly entry: OfferedFile['entry'];
  readonly file: SharedFile;
  readonly whisperKey: Bytes | undefined;
  readonly #tags: Tags;

  constructor(entry: Offer['entry'], file: SharedFile, whisperKey: Bytes | undefined, tags: Tags) {
    this.entry = entry;
    this.file = file;
    this.whisperKey = whisperKey;
    this.#tags = tags;
  }

  get tag(): Bytes {
    return this.#known().tag;
  }

  get tagHex(): string {
    return this.#known().tagHex;
  }

  #known(): Tag {
    const known = this.#tags.get(this.entry.id);
    if (known !== undefined) return known;
    const tag = tagOf(this.entry.id, this.whisperKey);
    const added = { tag, tagHex: toHex(tag) };
    this.#tags.set(this.entry.id, added);
    return added;
  }
}

/** Returns whether the file was offered so recently that it may still be in the mailbox. */
export function isRecent({ deps }: OpenPool, { entry }: OfferedFile): boolean {
  return deps.session.nowMs() < entry.timeMs + MAILBOX_ITEM_LIFE_MAX_MS;
}

/** [BKP-12] Older files are downloaded from the backup only on request. Otherwise a new phone would download years of photos. */
export function comesFromBackup(openPool: OpenPool, offer: OfferedFile): boolean {
  return isRecent(openPool, offer) || openPool.files.isRequested(offer.entry.id);
}

export function cipherFor({ whisperKey }: OfferedFile, { cipher }: OpenKey): Cipher {
  return whisperKey === undefined ? cipher : cipher.withWhisper(whisperKey);
}

/** An item contains the number of hashes in the proof, those hashes, and the block. */
export function encryptBlock(
  cipher: Cipher,
  place: Place,
  data: Bytes,
  proof: readonly Bytes[],
): Promise<Bytes> {
  return cipher.encrypt(
    place,
    [Uint8Array.of(proof.length), ...proof, data],
    data.length < BLOCK_BYTES,
  );
}

export async function openBlock(cipher: Cipher, place: Place, encrypted: Bytes) {
  const plain = await cipher.open(place, encrypted);
  const hashes = plain?.[0] ?? 0;
  if (plain === undefined || plain.length <= 1 + hashes * HASH_BYTES) return undefined;
  const hashAt = (at: number) => plain.slice(1 + at * HASH_BYTES, 1 + (at + 1) * HASH_BYTES);
  return {
    proof: Array.from({ length: hashes }, (_, at) => hashAt(at)),
    data: plain.subarray(1 + hashes * HASH_BYTES),
  };
}

/**
 * Adapts the number of blocks per request to the speed of the connection, so that a slow connection shows progress and
 * loses little when a request fails.
 */
export class Pace {
  blocks = 1;
  readonly #clock: Clock;
  readonly #blocksMax: number;

  constructor(clock: Clock, blocksMax: number) {
    this.#clock = clock;
    this.#blocksMax = blocksMax;
  }

  async time<T>(request: () => Promise<T>): Promise<T> {
    const [startMs, before] = [this.#clock.nowMs(), this.blocks];
    // Resetting before the request means that a failure leaves the number at 1.
    this.blocks = 1;
    const answer = await request();
    const isQuick = this.#clock.nowMs() - startMs < QUICK_REQUEST_MS;
    this.blocks = isQuick ? Math.min(2 * before, this.#blocksMax) : Math.ceil(before / 2);
    return answer;
  }
}
