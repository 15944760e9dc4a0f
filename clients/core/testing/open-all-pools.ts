// Lets a simulation see the pools that sleep.

import type { Engine } from '../src/engine/engine.ts';

/** A pool that is opened this way asks no server and no device, so what it shows has arrived while it slept. */
export async function openAllPools(engine: Engine): Promise<void> {
  await engine.sleep.whileOpen(engine.pools.keys(), () => undefined);
  engine.publishNow();
}
