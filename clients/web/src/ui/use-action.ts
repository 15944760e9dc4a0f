// Provides a hook that runs an action and tracks whether it is running and why it failed.

import type { ActionError, ActionResult } from '@rockpool/client-core';
import { useState } from 'react';
import { failedUnexpectedly } from './own-error.ts';

export function useAction() {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<ActionError>();
  async function run<T>(action: () => Promise<ActionResult<T>>): Promise<ActionResult<T>> {
    setBusy(true);
    setError(undefined);
    const result = await action().catch(failedUnexpectedly);
    setBusy(false);
    if (!result.ok) setError(result.error);
    return result;
  }
  return { busy, error, run, forgetError: () => setError(undefined) };
}

export type ActionState = ReturnType<typeof useAction>;
