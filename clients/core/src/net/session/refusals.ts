// Classifies why the servers do not accept this device, and decides what the user is told.

import type { Refusal, ServerHello } from '@rockpool/protocol';
import { failed } from '../../base/result.ts';
import { type Text, textIn } from '../../base/text/wording.ts';
import {
  FORGOTTEN_DEVICE_RECONNECT_MAX_MS,
  RECONNECT_MAX_MS,
  UNKNOWN_DEVICE_RECONNECT_MAX_MS,
} from '../limits.ts';
import { say } from '../texts.ts';
import type { RequestOutcome } from './node-connection.ts';

/** Maps each reason for which the servers keep refusing this device to the flags that the view shows. */
export const REFUSED_VIEWS = {
  cluster: { isOtherCluster: true },
  device: { isDeviceUnknown: true },
  account: { isDeviceUnknown: true, isAccountUnknown: true },
  forgotten: { isBehind: true },
  suspended: { isSuspended: true },
  deleted: { isSuspended: true, isDeleted: true },
} as const;

/**
 * Why the servers do not know a device: it was signed out (`device`), its account is gone for good (`account`), or its
 * chain entries were lost and can be restored (`forgotten`).
 */
export type WhyUnknown = 'device' | 'account' | 'forgotten';

export function reconnectMaxMs(refused: keyof typeof REFUSED_VIEWS | undefined): number {
  if (refused === 'forgotten') return FORGOTTEN_DEVICE_RECONNECT_MAX_MS;
  return refused === 'device' || refused === 'account' || refused === 'deleted'
    ? UNKNOWN_DEVICE_RECONNECT_MAX_MS
    : RECONNECT_MAX_MS;
}

/** Returns why the servers will keep refusing this device, or undefined if the next try may succeed. */
export function refusedAs(
  { code }: Refusal,
  { grace }: ServerHello,
): 'device' | 'suspended' | 'deleted' | undefined {
  if (code === 'AUTH_DELETED') return 'deleted';
  if (code === 'AUTH_SUSPENDED') return 'suspended';
  return code === 'AUTH_DEVICE_UNKNOWN' && grace === undefined ? 'device' : undefined;
}

/** Returns true if the servers do not know the device and were recently restored from a backup, which may lack it. */
export function isLostByServers(
  answer: Exclude<RequestOutcome, 'closed'>,
  { grace }: ServerHello,
): boolean {
  return grace !== undefined && !answer.ok && answer.code === 'AUTH_DEVICE_UNKNOWN';
}

/** Returns the message that tells the user why authentication failed. */
export function refusalMessage(refusal: Refusal, hello: ServerHello): Text {
  return isLostByServers(refusal, hello)
    ? say('lostByServers')
    : textIn(failed(refusal.code).error, 'message');
}
