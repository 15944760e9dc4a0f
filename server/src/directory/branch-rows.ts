// The rows of links that a chain collected in a grace period. One row lists the positions and signers of all links, which is enough to
// choose a branch. The links themselves, and the chain's states after the newest link of each offer, have rows of their own.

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

/** Signers in one link, and signers that it revokes. */
const SIGNERS_MAX = 64;
const v = oneOf(1);
const signerId = bytesUpTo(CREDENTIAL_ID_BYTES_MAX, 1);

const branchEntrySchema = map(
  {
    hash: bytes(32),
    prev: bytes(32),
    seq: uint(),
    /** The earliest log time that an offer claimed. */
    time: uint(),
    signers: array(signerId, SIGNERS_MAX, 1),
    revokes: array(signerId, SIGNERS_MAX),
  },
  /** Id of the user that the link makes a member. */
  { joined: bytes(32) },
);
/** One collected link. */
export type BranchEntry = SchemaType<typeof branchEntrySchema> & BranchChainEntry;

/** A stored state: the hash of the newest link that it includes, and its size. */
const keptStateSchema = map({ hash: bytes(32), bytes: uint(BRANCH_BYTES_MAX) });
export type KeptState = SchemaType<typeof keptStateSchema>;

const branchesSchema = map(
  {
    v,
    chain: oneOf('user', 'pool'),
    /** Total size of the envelopes. */
    bytes: uint(BRANCH_BYTES_MAX),
    links: array(branchEntrySchema, BRANCH_ENTRIES_MAX),
    /** The newest state is the last. */
    states: array(keptStateSchema, BRANCH_ENTRIES_MAX),
  },
  /** Present if the rule could not choose: the newest links of the branches from which the operator may choose. */
  { open: array(bytes(32), BRANCH_ENTRIES_MAX, 2) },
);
export type BranchesRow = Unversioned<SchemaType<typeof branchesSchema>>;

export const branchesRow = versioned(branchesSchema);

/** A pool's state, and the states of authors whose newer links came with the branch. */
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

/** An author's state, as far as the pieces of evidence for the pool link with this hash have led. */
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

/** The newest link of each branch: the links that no other link follows. */
export function tipsOf(
  chainEntries: readonly Pick<BranchChainEntry, 'hash' | 'prev'>[],
): readonly Uint8Array[] {
  const followed = new Set(chainEntries.map(({ prev }) => toHex(prev)));
  return chainEntries.flatMap(({ hash }) => (followed.has(toHex(hash)) ? [] : [hash]));
}
