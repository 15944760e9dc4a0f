// The types of `import { connect } from 'rockpool'`. docs/programs.md explains them.

import type { Named } from '../agent/pool-events.ts';

export interface ConnectOptions {
  /** The agent's data directory. Default: as for the commands, ROCKPOOL_AGENT_DATA or the user's data directory. */
  readonly data?: string | undefined;
  /** Chooses the account on this server, if this machine has several. */
  readonly server?: string | undefined;
}

/** A pool or member, its name, or the beginning of its name or id. Use ids where it matters: names can change. */
export type Choice = string | { readonly id: string };

/** A message, an event about it, its `entry` or its `shortId`. */
export type MessageId = string | Sent;

export interface Sent {
  readonly pool: Named;
  readonly entry: string;
  readonly shortId: string;
}

export interface WriteOptions {
  /** The only member who can read it, beside the author. */
  readonly whisperTo?: Choice | undefined;
}

/** A running agent. Calls reject with a RockpoolError. The api.ts of each feature adds its calls. */
export interface Agent {
  /** Ends `events` and broadcasts, and rejects all other calls with CLOSED. The agent keeps running. */
  close(): void;
}
