// [FOLD-31] Defines the stored maps of a ledger. Each value is stored as a list of its fields, because the field names
// would take up a third of a page.

import type { Version } from '@rockpool/client-core/folders';
import type { Schema } from '@rockpool/protocol';
import type { Known } from './folder-index/decide.ts';
import { countSchema, storedHeldSchema, storedVersionsSchema } from './row-schemas.ts';
import type { Rows } from './rows.ts';
import { type Codec, StoredMap } from './stored-map.ts';

export interface Held extends Known {
  readonly stamp: string;
  /** This flag differs from `isExecutable` on a file system that cannot store the execute bit. */
  readonly hasExecuteBit: boolean;
  /** The string has the concatenated hashes of the blocks, in hex. The field is omitted if the file has only one block. */
  readonly hashes?: string | undefined;
  /** Identifies a directory on the disk. The value stays the same after a rename. */
  readonly birth?: string | undefined;
  /** This is the generation in which the content arrived. The ledger sets the field. */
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

/** Returns the value as it would be after being stored and read back. */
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
    /** The map is keyed by directory and name. */
    held: map('held', HELD),
    twins: map('twins', COUNT),
    /** The map has the files and symbolic links of the index whose content is not at their path on disk. */
    lacked: map('lacked', COUNT),
    gitignores: map('gitignores', COUNT),
  };
}
