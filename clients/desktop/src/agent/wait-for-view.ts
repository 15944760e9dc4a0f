// Waits until the engine's view meets a condition.

import type { ClientView, Clock, Rockpool } from '@rockpool/client-core';
import { ReportedError } from '../platform/failure.ts';

/**
 * Calls `select` with the engine's view, now and after every change, until it returns a value. Resolves to that value.
 * Rejects if `select` throws or `signal` aborts.
 */
export function waitForView<T>(
  rockpool: Rockpool,
  signal: AbortSignal,
  select: (view: ClientView) => T | undefined,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const settle = (settlePromise: () => void) => {
      unsubscribe();
      signal.removeEventListener('abort', onAbort);
      settlePromise();
    };
    const onAbort = () => settle(() => reject(signal.reason));
    const onView = () => {
      try {
        const value = select(rockpool.view());
        if (value !== undefined) settle(() => resolve(value));
      } catch (error) {
        settle(() => reject(error));
      }
    };
    const unsubscribe = rockpool.subscribe(onView);
    signal.addEventListener('abort', onAbort);
    if (signal.aborted) onAbort();
    else onView();
  });
}

/** Like `waitForView`, but resolves to undefined if `waitMs` passes first. */
export async function waitForViewUpTo<T>(
  waitMs: number,
  { rockpool, clock }: { readonly rockpool: Rockpool; readonly clock: Clock },
  signal: AbortSignal,
  select: (view: ClientView) => T | undefined,
): Promise<T | undefined> {
  const timeout = new AbortController();
  const cancel = clock.after(waitMs, () => timeout.abort());
  try {
    return await waitForView(rockpool, AbortSignal.any([signal, timeout.signal]), select);
  } catch (error) {
    if (!timeout.signal.aborted) throw error;
    return undefined;
  } finally {
    cancel();
  }
}

/**
 * Wraps a `select` that waits for other devices or the servers, so that it throws instead of waiting while the servers
 * use another protocol version.
 */
export function unlessRefused<T>(select: (view: ClientView) => T | undefined) {
  return (view: ClientView): T | undefined => {
    const value = select(view);
    if (value === undefined) throwIfRefused(view);
    return value;
  };
}

/** Throws CLIENT_OUTDATED or SERVERS_OUTDATED. */
export function throwIfRefused({ server }: ClientView): void {
  if (server.versionError) throw new ReportedError(server.versionError);
}
