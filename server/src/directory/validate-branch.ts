// Validates lost chain entries that a client brought back, in order, starting from the chain's state before the first
// entry. The state machine uses these functions, and so does the node before it submits the command, so that invalid
// entries do not reach the Raft log.

import {
  accept,
  type Bytes,
  peekPoolStatement,
  peekUserStatement,
  poolChainEntrySigners,
  type Result,
  revokedBy,
  type SignatureCheck,
  type StoredChainEntry,
  toHex,
  type UserState,
  userChainEntrySigners,
  validatePoolChainEntry,
  validateUserChainEntry,
} from '@rockpool/protocol';
import type { BranchEntry, PoolBranchState } from './branch-rows.ts';
import { advanceAuthor } from './evidence.ts';
import { type GraceRow, lostChainEntryTime } from './grace.ts';
import { withinClusterVersion } from './within-cluster-version.ts';

export interface BranchContext {
  /** Chain entries that need a newer cluster version than this are refused. */
  readonly clusterVersion: number;
  readonly grace: GraceRow;
  readonly nowMs: number;
}

export interface ValidatedBranch<State> {
  /** The chain's state after the branch's newest entry. */
  readonly state: State;
  /** The field is present if the branch begins with the chain's genesis. */
  readonly genesis?: { readonly state: State; readonly link: StoredChainEntry };
  /** Summarises each chain entry except the genesis, in order. */
  readonly entries: readonly BranchEntry[];
  readonly checks: readonly SignatureCheck[];
}

export function validateUserBranch(
  base: UserState | undefined,
  chainEntries: readonly StoredChainEntry[],
  { clusterVersion, grace, nowMs }: BranchContext,
): Result<ValidatedBranch<UserState>> {
  let state = base;
  let genesis: ValidatedBranch<UserState>['genesis'];
  const entries: BranchEntry[] = [];
  const checks: SignatureCheck[] = [];
  for (const { envelope, time: claimedMs } of chainEntries) {
    const opened = peekUserStatement(envelope);
    if (!opened.ok) return opened;
    const time = lostChainEntryTime(grace, claimedMs, nowMs);
    const checked = withinClusterVersion(
      validateUserChainEntry(state, envelope, time),
      clusterVersion,
    );
    if (!checked.ok) return checked;
    state = checked.value.state;
    checks.push(...checked.value.checks);
    const { statement, seq, hash } = checked.value;
    const chainEntry = { envelope, time: state.timeMs };
    if (statement.kind === 'user.genesis') genesis = { state, link: chainEntry };
    else {
      const signers = userChainEntrySigners(opened.value);
      const { prev } = statement;
      entries.push({
        hash,
        prev,
        seq,
        time: chainEntry.time,
        signers,
        revokes: revokedBy(statement),
      });
    }
  }
  if (state === undefined) throw new Error('an offer has no links');
  return accept({ state, entries, checks, ...(genesis === undefined ? {} : { genesis }) });
}

export interface AuthorSources {
  /** Returns the pool's shard's stored copy of this user's chain state, because that shard cannot read other shards. */
  readonly kept: (user: Bytes) => UserState | undefined;
  /** A newer account state of the first entry's author, built by earlier `addEvidence` commands. */
  readonly first?: UserState | undefined;
  readonly evidence: readonly StoredChainEntry[];
}

export function validatePoolBranch(
  base: PoolBranchState | undefined,
  chainEntries: readonly StoredChainEntry[],
  from: AuthorSources,
  { clusterVersion, grace, nowMs }: BranchContext,
): Result<ValidatedBranch<PoolBranchState>> {
  const authors = new Map((base?.authors ?? []).map((author) => [toHex(author.ref[1]), author]));
  if (from.first !== undefined) authors.set(toHex(from.first.ref[1]), from.first);
  const brought = byUser(from.evidence);
  let state = base?.state;
  let genesis: ValidatedBranch<PoolBranchState>['genesis'];
  const entries: BranchEntry[] = [];
  const checks: SignatureCheck[] = [];
  for (const { envelope, time: claimedMs } of chainEntries) {
    const opened = peekPoolStatement(envelope);
    if (!opened.ok) return opened;
    const { author: cited } = opened.value;
    const user = toHex(cited.user[1]);
    const [last] = cited.head;
    const evidence = (brought.get(user) ?? []).filter(({ seq }) => seq <= last);
    const known = authors.get(user) ?? from.kept(cited.user[1]);
    const author = advanceAuthor(
      known,
      cited,
      evidence.map(({ link: chainEntry }) => chainEntry),
      clusterVersion,
    );
    if (!author.ok) return author;
    const chainEntryTime = lostChainEntryTime(grace, claimedMs, nowMs);
    const validated = validatePoolChainEntry(state, envelope, chainEntryTime, author.value.author);
    const checked = withinClusterVersion(validated, clusterVersion);
    if (!checked.ok) return checked;
    authors.set(user, author.value.author);
    state = checked.value.state;
    checks.push(...author.value.checks, ...checked.value.checks);
    const { statement, seq, hash } = checked.value;
    const time = state.timeMs;
    if (statement.kind === 'pool.genesis') {
      genesis = { state: { state, authors: [...authors.values()] }, link: { envelope, time } };
      continue;
    }
    const signers = poolChainEntrySigners(opened.value, clusterVersion);
    const joined = statement.kind === 'pool.join' ? { joined: cited.user[1] } : {};
    const entry = { hash, prev: statement.prev, seq, time, signers, revokes: revokedBy(statement) };
    entries.push({ ...entry, ...joined });
  }
  if (state === undefined) throw new Error('an offer has no links');
  const after = { state, authors: [...authors.values()] };
  return accept({ state: after, entries, checks, ...(genesis === undefined ? {} : { genesis }) });
}

interface AuthorChainEntry {
  readonly seq: number;
  readonly link: StoredChainEntry;
}

/**
 * Groups entries of account chains by their user's id in hex. Unreadable entries are ignored; if such an entry is
 * needed, validation fails later.
 */
function byUser(
  evidence: readonly StoredChainEntry[],
): ReadonlyMap<string, readonly AuthorChainEntry[]> {
  const users = new Map<string, AuthorChainEntry[]>();
  for (const chainEntry of evidence) {
    const opened = peekUserStatement(chainEntry.envelope);
    if (!opened.ok) continue;
    const { user, seq } = opened.value;
    const before = users.get(toHex(user[1])) ?? [];
    users.set(toHex(user[1]), [...before, { seq, link: chainEntry }]);
  }
  return users;
}
