// Builds the notices about the devices of the person's own account.

import { type Bytes, equalBytes, peekUserStatement } from '@rockpool/protocol';
import type { Text } from '../base/text/wording.ts';
import { renewedBy } from '../identity/chains/renewed-devices.ts';
import type { UserChain } from '../identity/chains/stored-chain.ts';
import { say } from './texts.ts';

/**
 * Returns one sentence for each device added by the chain entries from index `from` on. Devices that this device added,
 * and new keys of known devices, are left out.
 */
export function addedDeviceNotices(chain: UserChain, from: number, self: Bytes): readonly Text[] {
  return chain.entries.slice(from).flatMap(({ envelope: bytes }, at) => {
    if (renewedBy(chain, from + at) !== undefined) return [];
    const peeked = peekUserStatement(bytes);
    if (!peeked.ok || peeked.value.statement.kind !== 'device.add') return [];
    const { statement, envelope } = peeked.value;
    const own = envelope.sigs.some((sig) => sig.by === 'device' && equalBytes(sig.device, self));
    const how = envelope.sigs[0]?.by === 'recovery' ? 'addedByPaperKey' : 'added';
    return own ? [] : [say(`${how}.${statement.device.kind}`)];
  });
}
