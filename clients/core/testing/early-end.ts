// Ends a membership in the form of earlier releases.

import { encodeCbor, type LogEnd, type Ref } from '@rockpool/protocol';
import { newestState } from '../src/identity/chains/stored-chain.ts';
import {
  ownAuthor,
  signStatement,
  submitPoolChainEntry,
} from '../src/identity/submit-chain-entry.ts';
import type { TestClient } from './test-client.ts';

/** Releases up to 0.5.0 wrote version 1 of `pool.end`. The fake cluster accepts it at any time. */
export function endInVersion1(by: TestClient, user: Ref, logs: readonly LogEnd[]) {
  const { engine, openPool, world } = by;
  const submitted = submitPoolChainEntry(engine, openPool.ref, async (chain) => {
    const { seq, head: prev } = newestState(chain);
    const place = { v: 1, pool: openPool.ref, seq: seq + 1, prev, time: engine.session.nowMs() };
    const link = encodeCbor({ ...place, kind: 'pool.end', author: ownAuthor(engine), user, logs });
    return { ok: true, value: await signStatement(engine, link) };
  });
  return world.time.settled(submitted);
}
