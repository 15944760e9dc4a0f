import type { ActionError, ActionResult } from '@rockpool/client-core';
import { useState } from 'react';
import { ownError } from './own-error.ts';
import { t } from './texts.ts';

/** Shown for unexpected exceptions. */
export const DEVICE_FAILURE = ownError(t, 'unexpected');

/** Runs an action and tracks whether it is running and why it failed. */
export function useAction() {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<ActionError>();
  async function run<T>(action: () => Promise<ActionResult<T>>): Promise<ActionResult<T>> {
    setBusy(true);
    setError(undefined);
    const result = await action().catch(() => ({ ok: false, error: DEVICE_FAILURE }) as const);
    setBusy(false);
    if (!result.ok) setError(result.error);
    return result;
  }
  return { busy, error, run, forgetError: () => setError(undefined) };
}

export type ActionState = ReturnType<typeof useAction>;
