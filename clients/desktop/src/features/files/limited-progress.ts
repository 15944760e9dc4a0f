// Limits the rate of the file progress events that the agent sends to a command.

import type { Clock, Id } from '@rockpool/client-core';
import type { AgentProgress } from '../../agent/control-messages.ts';
import type { Caller } from '../../agent/control-server.ts';

/** The minimum time between two progress events of a file. A file's final event is exempt from this limit. */
const PROGRESS_INTERVAL_MS = 250;

/**
 * Returns a function that sends progress events to the command. The function drops repeated events, and sends at most
 * one event per file every PROGRESS_INTERVAL_MS.
 */
export function limitedProgress(clock: Clock, caller: Caller): (event: AgentProgress) => void {
  const lastSent = new Map<Id, { readonly atMs: number; readonly json: string }>();
  return (event) => {
    const last = lastSent.get(event.entry);
    const isLast =
      event.bytes === event.size ||
      event.isOriginalLost === true ||
      event.withoutSpace !== undefined ||
      (event.mailbox ?? 'uploading') !== 'uploading';
    const isTooSoon = last !== undefined && clock.nowMs() - last.atMs < PROGRESS_INTERVAL_MS;
    if (isTooSoon && !isLast) return;
    const json = JSON.stringify(event);
    if (json === last?.json) return;
    lastSent.set(event.entry, { atMs: clock.nowMs(), json });
    caller.sendProgress(event);
  };
}
