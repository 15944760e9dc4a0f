// [APP-5] Stores the passes (credentials that a device signs for apps) that a device has revoked before their expiry.

import {
  accept,
  array,
  bytes,
  equalBytes,
  findDevice,
  isDeviceActive,
  map,
  oneOf,
  tuple,
  uint,
} from '@rockpool/protocol';
import {
  APP_PASS_LIFE_MAX_MS,
  APP_PASSES_ENDED_MAX,
  CLOCK_SKEW_MAX_MS,
} from '@rockpool/protocol/limits';
import { refuseClusterVersion } from './apply-account.ts';
import type { CommandOf } from './commands.ts';
import { encodeEvent } from './events.ts';
import { endedPassesKey, userStateKey } from './keys.ts';
import { done, type Handler, refusedAs } from './outcome.ts';
import { userStateRow, versioned } from './rows.ts';

export const APPS_CLUSTER_VERSION = 4;

/** Each entry is the id of a pass and its expiry. */
export const endedPassesRow = versioned(
  map({ v: oneOf(1), passes: array(tuple(bytes(32), uint()), APP_PASSES_ENDED_MAX) }),
);

export const endAppPass: Handler<CommandOf<'endAppPass'>> = {
  slotOf: ({ user }) => accept(user[0]),
  reads: ({ user: [, id], device }) => [userStateKey(id), endedPassesKey(id, device)],
  apply(rows, { user, device, pass, expiry }, { entryTimeMs, ruleVersion }) {
    if (ruleVersion < APPS_CLUSTER_VERSION) return refuseClusterVersion(ruleVersion);
    const state = rows(userStateKey(user[1]));
    const entry = state && findDevice(userStateRow.decode(state), device);
    if (entry === undefined || !isDeviceActive(entry, entryTimeMs))
      return refusedAs('AUTH_DEVICE_UNKNOWN', 'the device does not belong to this user');
    const key = endedPassesKey(user[1], device);
    const row = rows(key);
    // An ended pass stays listed for a while after its expiry, because a node whose clock is behind still accepts a
    // pass that has just expired.
    const isKept = (untilMs: number) => untilMs + CLOCK_SKEW_MAX_MS > entryTimeMs;
    const kept = (row ? endedPassesRow.decode(row).passes : []).filter(([, it]) => isKept(it));
    if (!isKept(expiry) || kept.some(([id]) => equalBytes(id, pass))) return done();
    if (kept.length >= APP_PASSES_ENDED_MAX)
      return refusedAs('APP_TOO_MANY_ENDED', 'the list of ended passes is full');
    const untilMs = Math.min(expiry, entryTimeMs + APP_PASS_LIFE_MAX_MS + CLOCK_SKEW_MAX_MS);
    return {
      reply: { ok: true },
      writes: [{ key, value: endedPassesRow.encode({ passes: [...kept, [pass, untilMs]] }) }],
      events: [encodeEvent({ event: 'appPassEnded', user })],
    };
  },
};
