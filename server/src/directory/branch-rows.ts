// Defines the rows for lost chain entries that clients return after a restore. The entries form candidate histories
// (branches), of which one is chosen later. One row lists the positions and signers of all returned entries, which is
// enough to choose. The entries themselves, and the chain's state after each returned batch, have separate rows.

import {
  array,
  BRANCH_BYTES_MAX,
  BRANCH_ENTRIES_MAX,
  type BranchChainEntry,
  bytes,
  bytesUpTo,
  CREDENTIAL_ID_BYTES_MAX,
  decodeCbor,
  decodePoolState,
  decodeUserState,
  encodeCbor,
  encodePoolState,
  encodeUserState,
  map,
  oneOf,
  type PoolState,
  type SchemaType,
  STATE_ROW_BYTES_MAX,
  toHex,
  type UserState,
  uint,
} from '@rockpool/protocol';
import { codec, type RowCodec } from './row-codec.ts';
import { type Unversioned, versioned } from './rows.ts';

/** Limits both the signers of one chain entry and the signers that the entry revokes. */
const SIGNERS_MAX = 64;
const v = oneOf(1);
const signerId = bytesUpTo(CREDENTIAL_ID_BYTES_MAX, 1);

const branchEntrySchema = map(
  {
    hash: bytes(32),
    prev: bytes(32),
    seq: uint(),
    /** The earliest log time that any client has claimed for the chain entry. */
    time: uint(),
    signers: array(signerId, SIGNERS_MAX, 1),
    revokes: array(signerId, SIGNERS_MAX),
  },
  /** The id of the user whom the chain entry makes a member. */
  { joined: bytes(32) },
);
/** The summary of one collected chain entry. */
export type BranchEntry = SchemaType<typeof branchEntrySchema> & BranchChainEntry;

/** Describes a stored state by the hash of the newest chain entry that the state includes, and by its size. */
const storedBranchStateSchema = map({ hash: bytes(32), bytes: uint(BRANCH_BYTES_MAX) });
export type StoredBranchState = SchemaType<typeof storedBranchStateSchema>;

const branchesSchema = map(
  {
    v,
    chain: oneOf('user', 'pool'),
    /** The total size of the collected envelopes. */
    bytes: uint(BRANCH_BYTES_MAX),
    links: array(branchEntrySchema, BRANCH_ENTRIES_MAX),
    /** The newest state comes last. */
    states: array(storedBranchStateSchema, BRANCH_ENTRIES_MAX),
  },
  /** `open` is set if the nodes find no winner. It has the last hash of each branch that the operator may choose. */
  { open: array(bytes(32), BRANCH_ENTRIES_MAX, 2) },
);
export type BranchesRow = Unversioned<SchemaType<typeof branchesSchema>>;

export const branchesRow = versioned(branchesSchema);

/** A pool's state at the end of a branch, and the states of the authors whose newer chain entries came with that branch. */
export interface PoolBranchState {
  readonly state: PoolState;
  readonly authors: readonly UserState[];
}

const poolBranchSchema = map({
  v,
  state: bytesUpTo(STATE_ROW_BYTES_MAX, 1),
  authors: array(bytesUpTo(STATE_ROW_BYTES_MAX, 1), BRANCH_ENTRIES_MAX),
});

export const poolBranchRow: RowCodec<PoolBranchState> = codec(
  ({ state, authors }) =>
    encodeCbor({ v: 1, state: encodePoolState(state), authors: authors.map(encodeUserState) }),
  (row) => {
    const decoded = decodeCbor(row, poolBranchSchema, BRANCH_BYTES_MAX);
    if (!decoded.ok) return decoded;
    const state = decodePoolState(decoded.value.state);
    if (!state.ok) return state;
    const authors: UserState[] = [];
    for (const encoded of decoded.value.authors) {
      const author = decodeUserState(encoded);
      if (!author.ok) return author;
      authors.push(author.value);
    }
    return { ok: true, value: { state: state.value, authors } };
  },
);

/** An author's account state, as built so far by the `addEvidence` commands for the pool entry with the hash `link`. */
interface BranchEvidence {
  readonly link: Uint8Array;
  readonly author: UserState;
}

const branchEvidenceSchema = map({ v, link: bytes(32), author: bytesUpTo(STATE_ROW_BYTES_MAX, 1) });

export const branchEvidenceRow: RowCodec<BranchEvidence> = codec(
  ({ link: chainEntry, author }) =>
    encodeCbor({ v: 1, link: chainEntry, author: encodeUserState(author) }),
  (row) => {
    const decoded = decodeCbor(row, branchEvidenceSchema, BRANCH_BYTES_MAX);
    if (!decoded.ok) return decoded;
    const author = decodeUserState(decoded.value.author);
    return author.ok
      ? { ok: true, value: { link: decoded.value.link, author: author.value } }
      : author;
  },
);

/** Returns the hashes of the branches' newest entries, which are the entries that no other entry follows. */
export function tipsOf(
  chainEntries: readonly Pick<BranchChainEntry, 'hash' | 'prev'>[],
): readonly Uint8Array[] {
  const followed = new Set(chainEntries.map(({ prev }) => toHex(prev)));
  return chainEntries.flatMap(({ hash }) => (followed.has(toHex(hash)) ? [] : [hash]));
}
