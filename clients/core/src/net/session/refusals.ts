// Why the servers do not accept this device, and how a person learns of it.

import { ERRORS, type Refusal, type ServerHello } from '@rockpool/protocol';
import type { RequestOutcome } from './node-connection.ts';

export const SERVERS_UNREACHABLE =
  'The servers are out of reach. What cannot be sent waits on this device.';

/** Lasting refusals, as the view shows them. */
export const REFUSED_VIEWS = {
  cluster: { isOtherCluster: true },
  device: { isDeviceUnknown: true },
  suspended: { isSuspended: true },
} as const;

/** Undefined if the next try may succeed. */
export function refusedAs(
  { code }: Refusal,
  { grace }: ServerHello,
): 'device' | 'suspended' | undefined {
  if (code === 'AUTH_SUSPENDED') return 'suspended';
  return code === 'AUTH_DEVICE_UNKNOWN' && grace === undefined ? 'device' : undefined;
}

/** The servers do not know the device, and are in a recovery window in which they may have lost it. */
export function isLostByServers(
  answer: Exclude<RequestOutcome, 'closed'>,
  { grace }: ServerHello,
): boolean {
  return grace !== undefined && !answer.ok && answer.code === 'AUTH_DEVICE_UNKNOWN';
}

/** The text for a person about why authentication failed. */
export function refusalMessage(refusal: Refusal, hello: ServerHello): string {
  return isLostByServers(refusal, hello)
    ? 'The servers were restored from an older state and do not know this device. This device sends them the missing data and connects again by itself.'
    : ERRORS[refusal.code].message;
}
