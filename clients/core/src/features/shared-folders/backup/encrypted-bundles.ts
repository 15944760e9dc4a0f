// [FOLD-24] Uploads, reads and deletes the streams of bundles in one pool's backup. Each bundle is encrypted with its
// own secret, so that new members can read it even if they get no keys to the pool's earlier messages.

import { BLOCK_BYTES, type Bytes, concatBytes } from '@rockpool/protocol';
import { MAILBOX_SLICES_MAX } from '@rockpool/protocol/limits';
import { rangesWithout } from '@rockpool/protocol/mailbox';
import type { FileSource } from '../../../blocks/files/file-source.ts';
import { Cipher } from '../../../mailbox/cipher.ts';
import { PUT_BLOCKS_MAX, READ_BLOCKS_MAX } from '../../../mailbox/limits.ts';
import { idOf, type Namespace, type Slice, type Stream } from '../../../mailbox/namespace.ts';
import { Pace } from '../../../mailbox/offers.ts';
import { NotNow } from '../../../mailbox/task.ts';
import type { OpenPool } from '../../../pool/open-pool.ts';

export interface EncryptedBundle {
  readonly account: Bytes;
  readonly name: Bytes;
  readonly secret: Bytes;
  /**
   * The size in bytes of the manifest, which precedes the files. It is stored in blocks of its own, so that listing a
   * folder downloads no file content.
   */
  readonly head: number;
  readonly size: number;
}

interface Wanted extends Slice {
  readonly bundle: EncryptedBundle;
  readonly bytes: number;
  readonly key: string;
  readonly done: PromiseWithResolvers<Bytes | undefined>;
}

const READS_AT_ONCE = 3;
/** Downloaded blocks (items) are cached, because one block may contain several small files. */
const CACHED_ITEMS = 32;
/** A read that hits the rate limit waits this long before each retry. */
const READ_PAUSES_MS = [500, 2_000];

export class EncryptedBundles {
  readonly #openPool: OpenPool;
  readonly #namespace: Namespace;
  readonly #pace: Pace;
  readonly #ciphers = new WeakMap<Bytes, Cipher>();
  /** Keeps the pending and the most recently downloaded items. The key is the stream id and the item number. */
  readonly #items = new Map<string, Promise<Bytes | undefined>>();
  readonly #cached: string[] = [];
  readonly #queue: Wanted[] = [];
  #reads = 0;

  constructor(openPool: OpenPool, namespace: Namespace) {
    this.#openPool = openPool;
    this.#namespace = namespace;
    this.#pace = new Pace(openPool.deps.platform.clock, PUT_BLOCKS_MAX);
  }

  /** Returns whether the last listing has all items of the bundle. */
  isListed(bundle: EncryptedBundle): boolean {
    const { ranges = [] } = this.#namespace.streams.get(streamOf(bundle).id) ?? {};
    return rangesWithout([0, itemCountOf(bundle)], ranges).length === 0;
  }

  /** Reads `source` once, in order, and skips the items that the backup already lists. */
  async put(bundle: EncryptedBundle, source: Pick<FileSource, 'read'>): Promise<void> {
    const { name, id } = streamOf(bundle);
    const [[first, count] = [0, 0]] = rangesWithout(
      [0, itemCountOf(bundle)],
      this.#namespace.streams.get(id)?.ranges.slice(0, 1) ?? [],
    );
    let items = [];
    for (let from = 0; from < count; from++) {
      const content = await source.read(...placeOf(bundle, from));
      if (from < first) continue;
      const place = { kind: 'file', name, from, to: from + 1 } as const;
      const isPadded = content.length < BLOCK_BYTES;
      items.push({
        ...place,
        data: await this.#cipher(bundle).encrypt(place, [content], isPadded),
      });
      // At least two items are sent together, so that a small bundle, which has two items, needs only one request.
      if (items.length < Math.max(2, this.#pace.blocks) && from + 1 < count) continue;
      const some = items;
      items = [];
      await this.#openPool.deps.platform.transferLimits?.acquire('up', some.length * BLOCK_BYTES);
      await this.#pace.time(() => this.#namespace.put(some));
    }
  }

  /** Returns undefined if the backup lacks part of the range. Rejects with NotNow if the backup does not answer. */
  async read(bundle: EncryptedBundle, offset: number, length: number): Promise<Bytes | undefined> {
    const [first, last] = [itemAt(bundle, offset), itemAt(bundle, offset + length - 1)];
    const numbers = Array.from({ length: last - first + 1 }, (_, at) => first + at);
    const items = await Promise.all(numbers.map((it) => this.#item(bundle, it)));
    if (!items.every((it) => it !== undefined)) return undefined;
    const start = offset - placeOf(bundle, first)[0];
    const [only] = items;
    return (only && items.length === 1 ? only : concatBytes(...items)).slice(start, start + length);
  }

  drop(bundles: readonly EncryptedBundle[]): Promise<void> {
    return this.#namespace.dropStreams(bundles.map(streamOf));
  }

  #item(bundle: EncryptedBundle, number: number): Promise<Bytes | undefined> {
    const stream = streamOf(bundle);
    const key = `${stream.id}/${number}`;
    const known = this.#items.get(key);
    if (known !== undefined) return known;
    const done = Promise.withResolvers<Bytes | undefined>();
    const [, bytes] = placeOf(bundle, number);
    this.#items.set(key, done.promise);
    this.#queue.push({ bundle, stream, range: [number, number + 1], bytes, key, done });
    if (this.#reads < READS_AT_ONCE) void this.#readQueued();
    return done.promise;
  }

  async #readQueued(): Promise<void> {
    this.#reads++;
    // Waiting for one microtask lets all items that are requested at the same moment share a request.
    await Promise.resolve();
    while (this.#queue.length > 0) {
      let bytes = 0;
      const full = this.#queue.findIndex((it, at) => {
        bytes += it.bytes;
        return at === MAILBOX_SLICES_MAX || bytes > READ_BLOCKS_MAX * BLOCK_BYTES;
      });
      const wanted = this.#queue.splice(0, full < 0 ? Infinity : full);
      await this.#fetch(wanted).catch((cause: unknown) => {
        for (const { key, done } of wanted) {
          this.#items.delete(key);
          done.reject(cause);
        }
      });
    }
    this.#reads--;
  }

  async #fetch(wanted: readonly Wanted[]): Promise<void> {
    const { transferLimits } = this.#openPool.deps.platform;
    await transferLimits?.acquire(
      'down',
      wanted.reduce((sum, { bytes }) => sum + bytes, 0),
    );
    const answers = await this.#ask(wanted);
    for (const { slice: part, items } of answers) {
      const [item] = items;
      const opened = item && (await this.#cipher(part.bundle).open(item, item.data));
      const isValid = opened?.length === part.bytes && item?.from === part.range[0];
      part.done.resolve(isValid ? opened : undefined);
      if (isValid) this.#cached.push(part.key);
      else this.#items.delete(part.key);
    }
    this.#queue.unshift(...wanted.slice(answers.length));
    for (const key of this.#cached.splice(0, this.#cached.length - CACHED_ITEMS))
      this.#items.delete(key);
  }

  async #ask(wanted: readonly Wanted[]) {
    const { platform, session } = this.#openPool.deps;
    for (const pauseMs of READ_PAUSES_MS) {
      try {
        return await this.#namespace.read(wanted);
      } catch (cause) {
        if (!(cause instanceof NotNow && cause.reason === 'later' && session.online)) throw cause;
      }
      await new Promise<void>((resolve) => platform.clock.after(pauseMs, resolve));
    }
    return this.#namespace.read(wanted);
  }

  #cipher({ name, secret }: EncryptedBundle): Cipher {
    const cipher =
      this.#ciphers.get(secret) ?? new Cipher(this.#openPool.deps.platform, name, secret);
    this.#ciphers.set(secret, cipher);
    return cipher;
  }
}

export function streamOf(bundle: EncryptedBundle): Stream {
  const named = { account: bundle.account, kind: 'file', name: bundle.name } as const;
  return { ...named, id: idOf(named), ranges: [[0, itemCountOf(bundle)]], version: 0 };
}

function itemCountOf(bundle: EncryptedBundle): number {
  return itemAt(bundle, bundle.size - 1) + 1;
}

function itemAt({ head }: EncryptedBundle, offset: number): number {
  if (offset < head) return Math.floor(offset / BLOCK_BYTES);
  return Math.ceil(head / BLOCK_BYTES) + Math.floor((offset - head) / BLOCK_BYTES);
}

function placeOf(
  { head, size }: EncryptedBundle,
  item: number,
): readonly [offset: number, length: number] {
  const after = item - Math.ceil(head / BLOCK_BYTES);
  const [offset, end] = after < 0 ? [item * BLOCK_BYTES, head] : [head + after * BLOCK_BYTES, size];
  return [offset, Math.min(BLOCK_BYTES, end - offset)];
}
