import type { ActionError } from '../../base/result.ts';
import type { Id } from '../../view/entries.ts';

interface PoolName {
  readonly id: Id;
  readonly name: string;
}

/** The file that an event is about. Only its size is known if no pool of the person offers it any more. */
interface AboutFile {
  readonly pool?: PoolName;
  readonly entry?: Id;
  readonly name?: string;
  readonly size: number;
}

/** What an agent has decided by itself. */
export type AlwaysOnUpdate =
  /** The content of a file was deleted for the disk limit. */
  | ({ readonly event: 'deleted' } & AboutFile)
  /** A file is not downloaded, because it does not fit. `lastCopyBytes`: what the last copies of others' files take. */
  | ({ readonly event: 'skipped'; readonly lastCopyBytes?: number } & AboutFile)
  /** Messages and the files that must stay exceed the limit. */
  | { readonly event: 'overLimit'; readonly lastCopyBytes?: number }
  /** Whether the servers accept that this device offers itself to everybody. */
  | { readonly event: 'offering'; readonly refusal?: ActionError }
  /** The agent could not join a pool with an invite that answered its offer. */
  | { readonly event: 'notJoined'; readonly refusal: ActionError }
  /** The agent has joined a pool with an invite that answered its offer, or left such a pool because it was the last member. */
  | { readonly event: 'keeping' | 'abandoned'; readonly pool: PoolName };
