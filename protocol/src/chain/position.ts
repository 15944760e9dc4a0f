// Checks the rules that user chains and pool chains share: an entry's position in the chain, log time, expiry, and
// which device may sign.

import { type Bytes, equalBytes } from '../encoding/bytes.ts';
import { accept, type Refusal, type Result, refuse } from '../encoding/result.ts';
import type { Head, Ref } from '../encoding/schema.ts';
import { CHAIN_BYTES_MAX, CHAIN_ENTRIES_MAX } from '../limits.ts';
import type { DecodedEnvelope } from './envelope.ts';
import type { DeviceEntry, UserState } from './state-rows.ts';
import type { Signature } from './statements.ts';

/** Describes a chain by its newest entry, that entry's time, and the chain's total size. */
export interface Position {
  readonly ref: Ref;
  readonly seq: number;
  readonly head: Bytes;
  readonly timeMs: number;
  readonly chainBytes: number;
}

/** Returns the position of a chain that has only its genesis. */
export function firstPosition(
  ref: Ref,
  opened: DecodedEnvelope<unknown>,
  logTimeMs: number,
): Position {
  return { ref, seq: 0, head: opened.hash, timeMs: logTimeMs, chainBytes: opened.bytes };
}

/** Returns the position after one more entry, or a refusal if the entry does not continue the chain. */
export function nextPosition(
  state: Position,
  opened: DecodedEnvelope<unknown>,
  chainEntry: { readonly ref: Ref; readonly seq: number; readonly prev: Bytes },
  logTimeMs: number,
): Result<Position> {
  if (!equalRefs(chainEntry.ref, state.ref)) {
    return refuse('CHAIN_MALFORMED', 'the link names another chain or slot');
  }
  if (chainEntry.seq !== state.seq + 1 || !equalBytes(chainEntry.prev, state.head)) {
    return refuse('CHAIN_CONFLICT', `does not continue link ${state.seq}`);
  }
  const chainBytes = state.chainBytes + opened.bytes;
  if (chainEntry.seq > CHAIN_ENTRIES_MAX || chainBytes > CHAIN_BYTES_MAX) {
    return refuse('CHAIN_QUOTA', 'the chain is full');
  }
  // Log time never decreases along a chain, even if a server stores an earlier time with a later entry.
  const timeMs = Math.max(state.timeMs, logTimeMs);
  return accept({ ref: state.ref, seq: chainEntry.seq, head: opened.hash, timeMs, chainBytes });
}

/** Refuses an expiry that is not after `nowMs`, or more than `lifeMaxMs` later. */
export function checkExpiry(
  subject: string,
  expiry: number,
  nowMs: number,
  lifeMaxMs: number,
): Refusal | undefined {
  if (expiry <= nowMs) return refuse('CHAIN_EXPIRED', `the ${subject} has expired`);
  if (expiry > nowMs + lifeMaxMs)
    return refuse('CHAIN_MALFORMED', `the ${subject} expires too late`);
  return undefined;
}

/** Returns true if the signatures are by exactly these kinds of signer, in this order. */
export function hasSigners(sigs: readonly Signature[], ...by: readonly Signature['by'][]): boolean {
  return sigs.length === by.length && sigs.every((signature, i) => signature.by === by[i]);
}

export function findDevice(state: UserState, device: Bytes): DeviceEntry | undefined {
  return state.devices.find((entry) => equalBytes(entry.id, device));
}

/** A device that has expired or was revoked may not sign anything new; what it signed before stays valid. */
export function isDeviceActive(device: DeviceEntry, nowMs: number): boolean {
  return device.expiry > nowMs && device.ended === undefined;
}

/**
 * Returns the device if it may sign chain entries: it must be in the chain, have full capability, and be neither
 * expired nor revoked.
 */
export function requireSigningDevice(
  state: UserState,
  device: Bytes,
  nowMs: number,
): Result<DeviceEntry> {
  const entry = findDevice(state, device);
  if (entry === undefined) return refuse('CHAIN_AUTHORITY', 'signed by an unknown device');
  if (entry.capability !== 'full') {
    return refuse('CHAIN_AUTHORITY', 'signed by a temporary device');
  }
  if (!isDeviceActive(entry, nowMs)) {
    const why = entry.ended === undefined ? 'an expired device' : 'a device that was shut out';
    return refuse('CHAIN_EXPIRED', `signed by ${why}`);
  }
  return accept(entry);
}

export function equalRefs(a: Ref, b: Ref): boolean {
  return a[0] === b[0] && equalBytes(a[1], b[1]);
}

export function equalHeads(a: Head, b: Head): boolean {
  return a[0] === b[0] && equalBytes(a[1], b[1]);
}
