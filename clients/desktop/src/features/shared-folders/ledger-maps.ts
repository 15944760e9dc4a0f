// [FOLD-31] The stored maps of a ledger. A value is stored as a list of its fields, because their names would take a third of a page.

import type { Version } from '@rockpool/client-core/folders';
import type { Schema } from '@rockpool/protocol';
import type { Known } from './folder-index/decide.ts';
import { countSchema, storedHeldSchema, storedVersionsSchema } from './row-schemas.ts';
import type { Rows } from './rows.ts';
import { type Codec, StoredMap } from './stored-map.ts';

export interface Held extends Known {
  readonly stamp: string;
  /** Differs from `isExecutable` on a file system that cannot keep the bit. */
  readonly hasExecuteBit: boolean;
  /** The hashes of the blocks, in hex. Omitted if the file has only one block. */
  readonly hashes?: string | undefined;
  /** Identifies a folder on the disk. It stays the same after a rename. */
  readonly birth?: string | undefined;
  /** The generation with which this content came. The ledger sets it. */
  readonly since?: number | undefined;
}

const PAGE_ROWS = 'i/';

type Of<S> = S extends Schema<infer T> ? T : never;

const COUNT: Codec<number, number> = {
  shape: countSchema,
  encode: (it) => it,
  decode: (it) => it,
  bytesOf: () => 6,
};

const VERSIONS: Codec<readonly Version[], Of<typeof storedVersionsSchema>> = {
  shape: storedVersionsSchema,
  encode: (all) =>
    all.map((it) => [
      it.kind,
      it.size,
      it.data,
      it.isExecutable,
      it.modifiedMs,
      it.vector,
      it.batch,
    ]),
  decode: (all, path) =>
    all.map(([kind, size, data, isExecutable, modifiedMs, vector, batch]) => {
      return { path, vector, kind, size, data, isExecutable, modifiedMs, batch };
    }),
  bytesOf: (all) => all.reduce((sum, it) => sum + 110 + it.data.length + 27 * it.vector.length, 0),
};

const HELD: Codec<Held, Of<typeof storedHeldSchema>> = {
  shape: storedHeldSchema,
  encode: ({ kind, size, data, isExecutable, modifiedMs, vector, stamp, ...it }) => {
    const { hashes, birth, since } = it;
    const rare = {
      ...(hashes !== undefined && { hashes }),
      ...(birth !== undefined && { birth }),
      ...(since !== undefined && { since }),
    };
    const flags = [isExecutable, it.hasExecuteBit, it.isUnshared === true] as const;
    return [kind, size, data, modifiedMs, vector, stamp, ...flags, rare];
  },
  decode: (stored) => {
    const [kind, size, data, modifiedMs, vector, stamp] = stored;
    const [, , , , , , isExecutable, hasExecuteBit, isUnshared, { hashes, birth, since }] = stored;
    return {
      kind,
      size,
      data,
      isExecutable,
      modifiedMs,
      vector,
      isUnshared,
      stamp,
      hasExecuteBit,
      hashes,
      birth,
      since,
    };
  },
  bytesOf: (it) => 120 + it.data.length + 27 * it.vector.length + (it.hashes?.length ?? 0),
};

/** The value as it is after its page has been read again. */
export function asStored(held: Held): Held {
  return HELD.decode(HELD.encode(held), '');
}

export function ledgerMaps(rows: Rows) {
  const map = <V, Stored>(name: string, codec: Codec<V, Stored>) =>
    new StoredMap({ rows, prefix: `${PAGE_ROWS}${name}/` }, codec);
  return {
    versions: map('versions', VERSIONS),
    below: map('below', COUNT),
    uses: map('uses', COUNT),
    /** By directory and name. */
    held: map('held', HELD),
    twins: map('twins', COUNT),
    /** The files and links of the index whose content is not at their path. */
    lacked: map('lacked', COUNT),
    gitignores: map('gitignores', COUNT),
  };
}
