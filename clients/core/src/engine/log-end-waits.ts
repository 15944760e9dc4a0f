// [POOL-15] Before this device ends the logs of a lost device, it waits up to a day for records that it may be missing.
// This file tracks those waits. A wait begins when this device first stores part of the logs, not at the removal,
// because a new phone may get its first record long after the removal.

import { decodeCbor, encodeCbor, map, oneOf, uint } from '@rockpool/protocol';
import { rowKeys } from '../base/store/row-keys.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import { LOG_END_LAST_WAIT_MS, LOG_END_WAIT_MS } from './limits.ts';

const rowSchema = map({ v: oneOf(1), sinceMs: uint() });
const ROW_BYTES_MAX = 64;

interface Wait {
  readonly untilMs: number;
  readonly isLast?: true;
}

export class LogEndWaits {
  /** The inner map's keys are row keys. The waits are dropped with their pool instance, because the pool's rows may be erased. */
  readonly #waits = new WeakMap<PoolInstance, Map<string, Wait>>();

  /** Starts the wait for `device` (an id in hex) unless it has already started. Resolves to the remaining time. */
  async leftMs(openPool: PoolInstance, device: string): Promise<number> {
    const { deps, ref } = openPool;
    const waits = this.#waits.get(openPool) ?? new Map<string, Wait>();
    this.#waits.set(openPool, waits);
    const key = rowKeys.logEndWait(ref[1], device);
    const nowMs = Math.floor(deps.session.nowMs());
    let wait = waits.get(key);
    if (wait === undefined) {
      const row = await deps.platform.store.get(key);
      const stored = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
      if (!stored?.ok) deps.writer.putUnawaited(key, encodeCbor({ v: 1, sinceMs: nowMs }));
      wait = { untilMs: (stored?.ok ? stored.value.sinceMs : nowMs) + LOG_END_WAIT_MS };
    }
    // A short final wait follows, because this device may have been off for the whole day and not yet have connected to
    // any peer.
    if (nowMs >= wait.untilMs && !wait.isLast)
      wait = { untilMs: nowMs + LOG_END_LAST_WAIT_MS, isLast: true };
    waits.set(key, wait);
    return wait.untilMs - nowMs;
  }

  forget(openPool: PoolInstance, device: string): void {
    const key = rowKeys.logEndWait(openPool.ref[1], device);
    if (this.#waits.get(openPool)?.delete(key)) openPool.deps.writer.putUnawaited(key, undefined);
  }
}
