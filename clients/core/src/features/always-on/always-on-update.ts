// The events that an always-on agent reports about its disk limit and about the pools that it keeps.

import type { ActionError } from '../../base/result.ts';
import type { Id } from '../../view/entries.ts';

interface PoolName {
  readonly id: Id;
  readonly name: string;
}

/** Describes the file that an event is about. If none of the person's pools offers the file any more, only its size is known. */
interface AboutFile {
  readonly pool?: PoolName;
  readonly entry?: Id;
  readonly name?: string;
  readonly size: number;
}

/** Describes a decision that an agent has made by itself. */
export type AlwaysOnUpdate =
  /** A file's content was deleted to stay within the disk limit. */
  | ({ readonly event: 'deleted' } & AboutFile)
  /**
   * A file is not downloaded, because it does not fit. `lastCopyBytes` is the space used by other people's files of
   * which this device has the last copy.
   */
  | ({ readonly event: 'skipped'; readonly lastCopyBytes?: number } & AboutFile)
  /** The messages and the files that cannot be deleted together exceed the disk limit. */
  | { readonly event: 'overLimit'; readonly lastCopyBytes?: number }
  /** The servers have accepted or refused this device's offer to keep pools for everybody. */
  | { readonly event: 'offering'; readonly refusal?: ActionError }
  /** The agent could not join a pool with an invite that answered its offer. */
  | { readonly event: 'notJoined'; readonly refusal: ActionError }
  /** The agent has joined a pool with an invite that answered its offer, or left such a pool because it was the last member. */
  | { readonly event: 'keeping' | 'abandoned'; readonly pool: PoolName };
