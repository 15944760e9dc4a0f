// The list of the desktop's features. `rockpool help` lists their commands, and the agent starts their services, in this order.

import type { Subcommand } from '@rockpool/cli';
import type { AgentFeature } from './agent/running-features.ts';
import type { LibraryFeature } from './library/connections.ts';

/** The exports of a feature's index.ts. That file imports only types, because every command loads it. */
export interface Feature extends AgentFeature, LibraryFeature {
  /** By name. A command that shows messages needs the events of all features. */
  readonly commands?: Readonly<Record<string, (all: readonly Feature[]) => Promise<Subcommand>>>;
}

export function loadFeatures(): Promise<readonly Feature[]> {
  return Promise.all([
    import('./features/window/index.ts'),
    import('./features/own-devices/index.ts'),
    import('./features/pools/index.ts'),
    import('./features/paid-access/index.ts'),
    import('./features/messages/index.ts'),
    import('./features/events/index.ts'),
    import('./features/polls/index.ts'),
    import('./features/files/index.ts'),
    import('./features/mailbox/index.ts'),
    import('./features/backup/index.ts'),
    import('./features/apps/index.ts'),
    import('./features/nearby/index.ts'),
    import('./features/limits/index.ts'),
    import('./features/shared-folders/index.ts'),
    import('./features/archive/index.ts'),
    import('./features/moving-in/index.ts'),
    import('./features/broadcasts/index.ts'),
    import('./features/relaying/index.ts'),
    import('./features/doctor/index.ts'),
    import('./features/get-app/index.ts'),
    import('./features/tray/index.ts'),
  ]);
}
