import type { Clock, Rockpool } from '@rockpool/client-core';
import type { TestDevice } from '@rockpool/client-core/testing';
import { loadForAgent, RunningFeatures } from '../../src/agent/running-features.ts';
import { FEATURES } from '../../src/features.ts';

/** Loaded once, because virtual time does not wait for modules. */
export const features = await loadForAgent(FEATURES);

/** Handles the requests of commands with this engine, as an agent does. */
export async function handlerOf(rockpool: Rockpool, place: TestDevice, clock: Clock) {
  // Its own store and blobs, for which virtual time does not wait.
  const platform = { ...place.platform(), store: place.store, blobs: place.blobs, clock };
  const host = { platform, dataDirectory: import.meta.dirname, tell() {}, checkWarnings() {} };
  const running = new RunningFeatures(features, host);
  await running.beforeEngine();
  return running.start(rockpool);
}
