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
  /** The disk limit is exceeded, and everything still stored is either a message or a file that must not be deleted. */
  | { readonly event: 'overLimit'; readonly lastCopyBytes?: number }
  /** The servers have accepted or refused this device's offer to keep pools for everybody. */
  | { readonly event: 'offering'; readonly refusal?: ActionError }
  /** Somebody invited the agent to keep a pool, but the agent could not join it. */
  | { readonly event: 'notJoined'; readonly refusal: ActionError }
  /** `keeping`: the agent has joined a pool to keep it for others. `abandoned`: it has left one as its last member. */
  | { readonly event: 'keeping' | 'abandoned'; readonly pool: PoolName };
