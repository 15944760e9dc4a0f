// Lets a simulation see the pools that sleep.

import type { Engine } from '../src/engine/engine.ts';

/** Sleeping pools open as passive rooms, which ask no server and no device. So what they show has come while nobody looked. */
export async function openAllPools(engine: Engine): Promise<void> {
  await engine.sleep.whileOpen(engine.pools.keys(), () => undefined);
  engine.publishNow();
}
