// Declares the types of `import { connect } from 'rockpool'`, which docs/programming/library.md explains.

import type { ActionTypes } from '../agent/action-types.ts';
import type { ActionValue, Sent } from '../agent/pool-events.ts';

export interface ConnectOptions {
  /**
   * The agent's data directory. The default is the same as for the commands: ROCKPOOL_AGENT_DATA, or else your user's
   * data directory.
   */
  readonly data?: string | undefined;
  /** Chooses the account on this server, if this machine has accounts on several servers. */
  readonly server?: string | undefined;
}

/**
 * Names a pool or member. Pass the object itself, its name, or the beginning of its name or id. Use ids where it
 * matters, because names can change.
 */
export type Choice = string | { readonly id: string };

/** Names a message. Pass the message itself, an event about the message, its `entry` or its `shortId`. */
export type MessageId = string | Sent;

export interface WriteOptions {
  /** Sends a whisper, which only you and this member can read. */
  readonly whisperTo?: Choice | undefined;
}

/** Where a call takes an id, you may also pass the pool or the message itself. */
type Chosen<Args> = {
  [At in keyof Args]: Args[At] extends string
    ? string extends Args[At]
      ? Choice | Sent
      : Args[At]
    : Args[At];
};

/** The actions that the engine offers to programs, as calls with the same arguments. */
type ActionCalls = {
  [Name in keyof ActionTypes]: (
    ...args: Chosen<ActionTypes[Name]['args']>
  ) => Promise<ActionValue<Name>>;
};

/** A running agent. Its calls reject with a RockpoolError. Each feature's api.ts adds that feature's calls. */
export interface Agent extends ActionCalls {
  /** Ends `events` and broadcasts, and rejects all other calls with CLOSED. The agent keeps running. */
  close(): void;
}
