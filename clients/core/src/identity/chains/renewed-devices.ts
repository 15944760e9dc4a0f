// Tells a key renewal from a new device. Both appear in an account's chain as a `device.add` entry.

import { type Bytes, findDevice, peekUserStatement, toHex } from '@rockpool/protocol';
import { DEVICE_RENEWAL_MS } from '../limits.ts';
import type { UserChain } from './stored-chain.ts';

/**
 * Returns the device (hex) whose keys the chain entry at `seq` replaces, or undefined if the entry adds a separate
 * device. The entry is a renewal if its signer is about to expire and the new keys are for the same kind of device.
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
