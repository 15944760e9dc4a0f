// A link that ends a membership or a device, as another device has passed it on. Links before it may be missing here, so it
// is judged as if it were the next one of the stored chain. Pure; the caller verifies the signatures.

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
  /** The link's hash (hex). */
  readonly id: string;
  readonly seq: number;
  /** The pool whose chain has the link. Undefined if it is the chain of `user`. */
  readonly pool: Ref | undefined;
  readonly user: Ref;
  /** The ended devices (hex). Undefined if the membership ends. */
  readonly devices: readonly string[] | undefined;
  /** A device has ended itself. */
  readonly isSignOut?: boolean;
  /** The member and device (hex) that signed a pool's link. */
  readonly author?: { readonly user: Ref; readonly device: string };
}

export type StoredChains = Pick<Chains, 'pool' | 'user'>;

/** Undefined if the link is no removal. */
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

/** Whether a node has sent the link at the removal's seq. That link then counts instead of the removal, whatever it says. */
export function isSettled(chains: StoredChains, { pool, user, seq }: SignedRemoval): boolean {
  const chain = pool === undefined ? chains.user(user) : chains.pool(pool);
  return chain !== undefined && seq < chain.entries.length;
}

/** The devices (hex) that the removal ends, and that the chains here still take for active. */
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

/** The signatures to verify. Undefined if, by the chains here, the signer has no right to it. */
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
    // An id that is unknown here gets an expired entry, so that it can be named and cannot sign.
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
