// [BOX-23] [BKP-16] Stores what was read from a namespace between openings of the pool, so that a sync run reads only
// what has changed. The row is only a cache: without it the namespace is read again.

import {
  array,
  type Bytes,
  bytesUpTo,
  decodeCbor,
  encodeCbor,
  equalBytes,
  map,
  oneOf,
  type SchemaType,
  tuple,
  uint,
} from '@rockpool/protocol';
import { MAILBOX_ITEM_BYTES_MAX, MAILBOX_NAME_BYTES_MAX } from '@rockpool/protocol/limits';
import type { OpenPool } from '../pool/open-pool.ts';
import { STORED_NAMESPACE_BYTES_MAX as MAX } from './limits.ts';
import { type Item, idOf, type Namespace, type Stream, UNLISTED } from './namespace.ts';

export const streamSchema = map(
  {
    account: bytesUpTo(32),
    kind: oneOf('key', 'status', 'records', 'file'),
    name: bytesUpTo(MAILBOX_NAME_BYTES_MAX),
    ranges: array(tuple(uint(), uint()), MAX),
    version: uint(),
  },
  {
    writtenMs: uint(),
    items: array(tuple(uint(), uint(), bytesUpTo(MAILBOX_ITEM_BYTES_MAX)), MAX),
  },
);
export const listingSchema = map({
  v: oneOf(1),
  user: bytesUpTo(32),
  cursor: bytesUpTo(32),
  streams: array(streamSchema, MAX),
  keys: bytesUpTo(MAX),
});

/** What is cached along with the listing: a backup's encrypted keys, or the items of small streams. */
interface CachedExtras {
  readonly keys?: Bytes;
  itemsOf?(stream: Stream): readonly Item[] | undefined;
}

export class StoredNamespace {
  readonly #openPool: OpenPool;
  readonly #namespace: Namespace;
  readonly #rowKey: string;
  /** The map's keys are stream ids. */
  #streams = new Map<string, SchemaType<typeof streamSchema>>();
  #keys: Bytes | undefined;
  #cursor: Bytes | undefined;
  #isSaved = false;

  constructor(openPool: OpenPool, namespace: Namespace, name: 'mail' | 'records') {
    this.#openPool = openPool;
    this.#namespace = namespace;
    this.#rowKey = `mailboxLeft/${openPool.id}/stored/${name}`;
    namespace.loadStored = () => this.#load();
  }

  async #load() {
    const { deps, self } = this.#openPool;
    const bytes = await deps.platform.store.get(this.#rowKey);
    const row = bytes && decodeCbor(bytes, listingSchema, MAX);
    // The listing is valid only for the user who stored it. After a sign-in has expired, another person may sign in on
    // this device, and the pool's history may be hidden from that person.
    if (!row?.ok || !equalBytes(row.value.user, self.user[1])) return undefined;
    const { cursor, keys, streams } = row.value;
    [this.#cursor, this.#keys] = [cursor, keys];
    this.#streams = new Map(streams.map((it) => [idOf(it), it]));
    return {
      cursor,
      streams: [...this.#streams].map(([id, { items: _, ...it }]) => ({ ...it, id })),
    };
  }

  /**
   * Returns whether the stream is unchanged since the listing was stored. It then need not be read again, because a
   * listing is stored only after everything in it was read.
   */
  readonly has = ({ id, version }: Stream): boolean => this.#streams.get(id)?.version === version;

  readonly itemsOf = (stream: Stream): readonly Item[] | undefined => {
    const { kind, name, id } = stream;
    const items = this.has(stream) ? this.#streams.get(id)?.items : undefined;
    return items?.map(([from, to, data]) => ({ kind, name, from, to, data }));
  };

  /** Returns the stored keys on the first call, and undefined afterwards. */
  takeKeys(): Bytes | undefined {
    const keys = this.#keys;
    this.#keys = undefined;
    return keys;
  }

  /**
   * Takes a snapshot of the current listing. Call the returned function to store the snapshot once everything in it has
   * been read. The row can be megabytes large, so it is written at most once while the pool is open.
   */
  trackListing(): (contents?: () => Promise<CachedExtras>) => Promise<void> {
    const { cursor } = this.#namespace;
    if (this.#isSaved || !cursor || (this.#cursor && equalBytes(cursor, this.#cursor)))
      return async () => {};
    const listed = [...this.#namespace.streams.values()];
    const isUseless = listed.length === 0 && this.#cursor === undefined;
    // A listing with UNLISTED streams is not stored, because the cursor does not cover what this device has uploaded
    // since.
    if (isUseless || listed.some(({ version }) => version === UNLISTED)) return async () => {};
    return async (contents) => {
      const { keys = new Uint8Array(0), itemsOf } = (await contents?.()) ?? {};
      const streams = listed.map((stream) => {
        const { account, kind, name, ranges, version, writtenMs } = stream;
        const items = itemsOf?.(stream)?.map(({ from, to, data }) => [from, to, data]);
        return {
          account,
          kind,
          name,
          ranges,
          version,
          ...(writtenMs && { writtenMs }),
          ...(items && { items }),
        };
      });
      const { deps, self, scope } = this.#openPool;
      // The person may have left the pool, and its data may have been erased in the meantime.
      if (scope.isClosed) return;
      this.#isSaved = true;
      deps.writer.putUnawaited(
        this.#rowKey,
        encodeCbor({ v: 1, user: self.user[1], cursor, streams, keys }),
      );
    };
  }
}
