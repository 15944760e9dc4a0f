// Notices about the devices of the person's own account.

import { type Bytes, type DeviceKind, equalBytes, peekUserStatement } from '@rockpool/protocol';
import type { UserChain } from '../identity/chains/held-chain.ts';
import { renewedBy } from '../identity/chains/renewed-devices.ts';

export const PAIRING_ELSEWHERE = 'Another of your devices is adding a new device to your account.';

const KIND_NAMES: Readonly<Record<DeviceKind, string>> = {
  browser: 'a browser',
  desktop: 'a computer',
  phone: 'a phone',
  anchor: 'an always-on device',
};

/**
 * One sentence for each device added by the links from index `from` on, except those that this device added and new keys of
 * known devices.
 */
export function addedDeviceNotices(chain: UserChain, from: number, self: Bytes): readonly string[] {
  return chain.links.slice(from).flatMap(({ envelope: bytes }, at) => {
    if (renewedBy(chain, from + at) !== undefined) return [];
    const peeked = peekUserStatement(bytes);
    if (!peeked.ok || peeked.value.statement.kind !== 'device.add') return [];
    const { statement, envelope } = peeked.value;
    const own = envelope.sigs.some((sig) => sig.by === 'device' && equalBytes(sig.device, self));
    const how = envelope.sigs[0]?.by === 'recovery' ? ' with your paper key' : '';
    return own
      ? []
      : [`${KIND_NAMES[statement.device.kind]} was added to your account${how}.`].map(capitalized);
  });
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
