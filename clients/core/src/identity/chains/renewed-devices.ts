// Tells which devices of an account are the former keys of another one.

import { type Bytes, findDevice, peekUserStatement, toHex } from '@rockpool/protocol';
import { DEVICE_RENEWAL_MS } from '../limits.ts';
import type { UserChain } from './stored-chain.ts';

/**
 * The device (hex) whose keys this link replaces; undefined if it adds another device. Devices renew themselves only shortly
 * before they expire, and then add one of their own kind.
 */
export function renewedBy(
  { entries: chainEntries, states }: UserChain,
  seq: number,
): string | undefined {
  const [chainEntry, before] = [chainEntries[seq], states[seq - 1]];
  const peeked = chainEntry && peekUserStatement(chainEntry.envelope);
  if (!peeked?.ok || peeked.value.statement.kind !== 'device.add') return undefined;
  const [signature] = peeked.value.envelope.sigs;
  const signer: Bytes | undefined = signature?.by === 'device' ? signature.device : undefined;
  const former = before && signer && findDevice(before, signer);
  const isRenewal =
    former !== undefined &&
    former.keys.kind === peeked.value.statement.device.kind &&
    former.expiry - (chainEntry?.time ?? 0) <= DEVICE_RENEWAL_MS;
  return isRenewal ? toHex(former.id) : undefined;
}
