// Chooses between branches of one chain. Branches arise when nodes lose the newest chain entries in a restore and
// clients send them again. A branch that revokes a signer of another branch wins; otherwise the longer branch wins;
// branches of equal length wait for a person to choose. Revocation comes before length because a revoked signer can
// extend the state before the revocation with a branch of any length.

import { type Bytes, toHex } from '../encoding/bytes.ts';
import type { OpenPoolEnvelope, OpenUserEnvelope } from './envelope.ts';
import type { PoolStatement, UserStatement } from './statements.ts';

/** The fields of a chain entry that the choice between branches depends on. */
export interface BranchChainEntry {
  readonly hash: Bytes;
  readonly prev: Bytes;
  /** The ids of the devices, passkeys, users and invites that authorise the chain entry. */
  readonly signers: readonly Bytes[];
  /** The ids of the signers that the chain entry revokes. */
  readonly revokes: readonly Bytes[];
}

/**
 * A tip is the hash of a branch's newest entry. `taken` names the winning branch; `open` lists the branches that a
 * person has to choose between.
 */
export type BranchChoice =
  | { readonly kind: 'taken'; readonly tip: Bytes }
  | { readonly kind: 'open'; readonly tips: readonly Bytes[] };

/** A branch after a fork, reduced to the properties that are compared. */
interface Branch {
  readonly tip: Bytes;
  readonly length: number;
  readonly signers: ReadonlySet<string>;
  readonly revokes: ReadonlySet<string>;
}

/** Chooses among the branches that begin after `root`. Returns undefined if no chain entry follows `root`. */
export function chooseBranch(
  root: Bytes,
  chainEntries: readonly BranchChainEntry[],
): BranchChoice | undefined {
  const following = new Map<string, BranchChainEntry[]>();
  for (const chainEntry of chainEntries) {
    const siblings = following.get(toHex(chainEntry.prev));
    if (siblings === undefined) following.set(toHex(chainEntry.prev), [chainEntry]);
    else siblings.push(chainEntry);
  }
  if (!following.has(toHex(root))) return undefined;
  const tips = unbeatenBranches(root, following).map(({ tip }) => tip);
  const [tip = root, ...others] = tips;
  return others.length === 0 ? { kind: 'taken', tip } : { kind: 'open', tips: tips.sort(byBytes) };
}

/** Returns the branches after `from` that no other branch outranks. */
function unbeatenBranches(
  from: Bytes,
  following: ReadonlyMap<string, BranchChainEntry[]>,
): readonly Branch[] {
  const stem: BranchChainEntry[] = [];
  let next = following.get(toHex(from)) ?? [];
  while (next.length === 1) {
    stem.push(...next);
    next = following.get(toHex(stem.at(-1)?.hash ?? from)) ?? [];
  }
  const sides = next.map((chainEntry) =>
    unbeatenBranches(chainEntry.hash, following).map((branch) => withStem([chainEntry], branch)),
  );
  const tip = stem.at(-1)?.hash ?? from;
  if (sides.length === 0) return [withStem(stem, { ...EMPTY_BRANCH, tip })];
  return unbeatenSides(sides).map((branch) => withStem(stem, branch));
}

/**
 * Compares each branch only with those on the other sides of this fork. Branches on the same side separate at
 * a later fork and were compared there.
 */
function unbeatenSides(sides: readonly (readonly Branch[])[]): readonly Branch[] {
  const unbeaten = sides.flatMap((side) => {
    const others = sides.filter((other) => other !== side).flat();
    return side.filter((branch) => !others.some((other) => outranks(other, branch)));
  });
  // If the branches outrank each other in a cycle, none is unbeaten, so all are kept as candidates.
  return unbeaten.length === 0 ? sides.flat() : unbeaten;
}

/** Two branches that revoke each other's signers are equal, whatever their lengths. */
function outranks(a: Branch, b: Branch): boolean {
  const [revokes, isRevoked] = [revokesSignerOf(a, b), revokesSignerOf(b, a)];
  return revokes || isRevoked ? revokes && !isRevoked : a.length > b.length;
}

function revokesSignerOf(a: Branch, b: Branch): boolean {
  for (const name of a.revokes) if (b.signers.has(name)) return true;
  return false;
}

const EMPTY_BRANCH = { length: 0, signers: new Set<string>(), revokes: new Set<string>() };

/** Returns the branch with the chain entries of `stem` prepended. */
function withStem(
  stem: readonly BranchChainEntry[],
  { tip, length, signers, revokes }: Branch,
): Branch {
  if (stem.length === 0) return { tip, length, signers, revokes };
  const names = (of: 'signers' | 'revokes') =>
    stem.flatMap((chainEntry) => chainEntry[of].map(toHex));
  return {
    tip,
    length: stem.length + length,
    signers: new Set([...names('signers'), ...signers]),
    revokes: new Set([...names('revokes'), ...revokes]),
  };
}

function byBytes(a: Bytes, b: Bytes): number {
  return toHex(a) < toHex(b) ? -1 : 1;
}

/**
 * Returns the ids of the devices and passkeys that authorise the chain entry. The user's id stands for the paper key.
 * The second signature of a `user.change` is by the new paper key and authorises nothing.
 */
export function userChainEntrySigners({
  envelope,
  user,
  statement,
}: OpenUserEnvelope): readonly Bytes[] {
  const sigs = statement.kind === 'user.change' ? envelope.sigs.slice(0, 1) : envelope.sigs;
  return sigs.flatMap((signature) => {
    if (signature.by === 'device') return [signature.device];
    if (signature.by === 'recovery') return [user[1]];
    return signature.by === 'passkey' ? [signature.credential] : [];
  });
}

/**
 * Returns the ids of the author's device, the author, and the invite if one was used. From cluster version 2 on, the
 * pool's id stands for all invites together, because revoking an owner revokes all invites.
 */
export function poolChainEntrySigners(
  { author, statement, pool }: OpenPoolEnvelope,
  clusterVersion = 1,
): readonly Bytes[] {
  const signers = [author.device, author.user[1]];
  if (statement.kind !== 'pool.join') return signers;
  return [...signers, statement.invite, ...(clusterVersion > 1 ? [pool[1]] : [])];
}

/**
 * Returns the ids of the signers that the statement revokes, in the form that userChainEntrySigners and
 * poolChainEntrySigners use.
 */
export function revokedBy(statement: UserStatement | PoolStatement): readonly Bytes[] {
  switch (statement.kind) {
    case 'user.genesis':
    case 'device.add':
    case 'device.extend':
    case 'pool.genesis':
    case 'pool.invite':
    case 'pool.join':
      return [];
    case 'user.change': {
      const { devices = [], passkeys = [], recovery, user } = statement;
      return [...devices, ...passkeys, ...(recovery === undefined ? [] : [user[1]])];
    }
    case 'pool.end':
      return [statement.device ?? statement.user[1], statement.pool[1]];
    case 'pool.role':
      return statement.role === 'owner' ? [] : [statement.user[1], statement.pool[1]];
    case 'pool.withdraw':
      return [statement.invite];
  }
}
