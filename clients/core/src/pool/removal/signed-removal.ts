// Validates a chain entry that ends a membership or revokes a device, when it comes from a peer instead of a node.
// Earlier chain entries may be missing here, so the entry is validated as if it were the next entry of the stored
// chain. The functions are pure; the caller verifies the signatures.

import {
  type Bytes,
  findDevice,
  findMember,
  isDeviceActive,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  type SignatureCheck,
  toHex,
  validatePoolChainEntry,
  validateUserChainEntry,
} from '@rockpool/protocol';
import type { Chains } from '../../identity/chains/chains.ts';
import { deviceRevocations, withFormerIds } from '../../identity/chains/ended-devices.ts';
import { newestState } from '../../identity/chains/stored-chain.ts';

export interface SignedRemoval {
  readonly envelope: Bytes;
  /** The hash (hex) of the chain entry. */
  readonly id: string;
  readonly seq: number;
  /** The pool whose chain has the entry, or undefined if the entry is in the chain of `user`. */
  readonly pool: Ref | undefined;
  readonly user: Ref;
  /** The revoked devices (hex ids), or undefined if the entry ends a membership. */
  readonly devices: readonly string[] | undefined;
  /** True if a device has signed itself out. */
  readonly isSignOut?: boolean;
  /** The member and device (hex id) that signed the entry, if it is in a pool's chain. */
  readonly author?: { readonly user: Ref; readonly device: string };
}

export type StoredChains = Pick<Chains, 'pool' | 'user'>;

/** Returns undefined if the chain entry is not a removal. */
export function readRemoval(chains: StoredChains, envelope: Bytes): SignedRemoval | undefined {
  const ofPool = peekPoolStatement(envelope);
  if (ofPool.ok) {
    const { statement, hash, seq, pool } = ofPool.value;
    if (statement.kind !== 'pool.end' || statement.device !== undefined) return undefined;
    const author = { user: statement.author.user, device: toHex(statement.author.device) };
    const { user } = statement;
    return { envelope, id: toHex(hash), seq, pool, user, devices: undefined, author };
  }
  const ofUser = peekUserStatement(envelope);
  if (!ofUser.ok || ofUser.value.statement.kind !== 'user.change') return undefined;
  const { statement, hash, seq, user } = ofUser.value;
  const chain = chains.user(user);
  const named = (statement.devices ?? []).map(toHex);
  const devices = chain
    ? named.flatMap((id) => withFormerIds(deviceRevocations(chain), id))
    : named;
  const isSignOut = ofUser.value.envelope.sigs[0]?.by === 'device';
  return { envelope, id: toHex(hash), seq, pool: undefined, user, devices, isSignOut };
}

/**
 * Returns true if the stored chain, which comes from the nodes, has reached the removal's seq. The stored entry then
 * overrides the peer's removal, even if the two differ.
 */
export function isSettled(chains: StoredChains, { pool, user, seq }: SignedRemoval): boolean {
  const chain = pool === undefined ? chains.user(user) : chains.pool(pool);
  return chain !== undefined && seq < chain.entries.length;
}

/** Returns the devices (hex ids) that the removal ends, and that the stored chains still show as active. */
export function devicesEndedBy(
  chains: StoredChains,
  { pool, user, devices }: SignedRemoval,
  nowMs: number,
): readonly string[] {
  const [ofPool, ofUser] = [pool && chains.pool(pool), chains.user(user)];
  const isMember = pool === undefined || (ofPool && findMember(newestState(ofPool), user));
  if (ofUser === undefined || !isMember) return [];
  const active = newestState(ofUser).devices.filter((device) => isDeviceActive(device, nowMs));
  return active.map(({ id }) => toHex(id)).filter((id) => devices?.includes(id) ?? true);
}

/** Returns the signatures to verify, or undefined if the stored chains give the signer no right to sign the removal. */
export function checksOf(
  chains: StoredChains,
  { envelope, pool }: SignedRemoval,
  nowMs: number,
): readonly SignatureCheck[] | undefined {
  const peeked = pool === undefined ? peekUserStatement(envelope) : peekPoolStatement(envelope);
  const statement = peeked.ok ? peeked.value.statement : undefined;
  if (statement?.kind !== 'pool.end' && statement?.kind !== 'user.change') return undefined;
  const place = { seq: statement.seq - 1, head: statement.prev };
  if (statement.kind === 'user.change') {
    const chain = chains.user(statement.user);
    const state = chain && newestState(chain);
    const [any] = state?.devices ?? [];
    if (state === undefined || any === undefined) return undefined;
    // A device id that is unknown here gets an expired placeholder, so that the statement can name the device but the
    // device cannot sign.
    const unknown = (statement.devices ?? []).filter((id) => !findDevice(state, id));
    const { ended: _, ...open } = any;
    const devices = [...state.devices, ...unknown.map((id) => ({ ...open, id, expiry: 0 }))];
    const validated = validateUserChainEntry({ ...state, ...place, devices }, envelope, nowMs);
    return validated.ok ? validated.value.checks : undefined;
  }
  const [chain, ofAuthor] = [chains.pool(statement.pool), chains.user(statement.author.user)];
  if (chain === undefined || ofAuthor === undefined) return undefined;
  const [seq, head] = statement.author.head;
  const author = { ...newestState(ofAuthor), seq, head };
  const validated = validatePoolChainEntry(
    { ...newestState(chain), ...place },
    envelope,
    nowMs,
    author,
  );
  return validated.ok ? validated.value.checks : undefined;
}
