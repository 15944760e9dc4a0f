// Stops a group of plugins, even if some of them fail.

import type { Log } from './log.ts';

/** Resolves when all plugins have stopped. A plugin that fails must not keep the others, or the store, from closing. */
export function stopEach(plugins: Iterable<{ stop?(): unknown }>, log: Log): Promise<unknown> {
  const stop = async (part: { stop?(): unknown }) => part.stop?.();
  return Promise.all([...plugins].map((it) => stop(it).catch(log.warning('A part did not stop.'))));
}
