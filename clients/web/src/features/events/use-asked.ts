// A hook that runs a query against the engine.

import type { ActionResult } from '@rockpool/client-core';
import { useEffect, useEffectEvent, useState } from 'react';
import { failedUnexpectedly } from '../../ui/own-error.ts';

/** Runs `ask` again whenever `basis` changes, and returns the previous result until the new result arrives. */
export function useQuery<Value>(ask: () => Promise<ActionResult<Value>>, basis: string) {
  const [result, setResult] = useState<ActionResult<Value>>();
  const askNow = useEffectEvent((_basis: string) => ask().catch(failedUnexpectedly));
  useEffect(() => {
    let isWanted = true;
    void askNow(basis).then((next) => isWanted && setResult(next));
    return () => {
      isWanted = false;
    };
  }, [basis]);
  return result;
}
