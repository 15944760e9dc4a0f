// The interface for an endpoint that uses the engine: the device of a pool member.
import type { CpuByProcess } from './cpu-by-process.ts';

export interface Member {
  /** Creates a pool and resolves to an invite link. */
  createPool(): Promise<string>;
  /** Resolves to another invite link. */
  invite(): Promise<string>;
  /** Resolves when there is a direct connection to the other device. */
  connected(): Promise<void>;
  say(text: string): Promise<void>;
  /** Offers a file in the pool. */
  offer(path: string): Promise<void>;
  /** Does the part of `offer` before the device is given the file, and resolves to the rest. */
  prepareOffer?(path: string): Promise<() => Promise<void>>;
  /** Resolves when the file with this name is complete. Its download starts automatically. */
  waitForCompletion(name: string): Promise<void>;
  /** The SHA-256 of the file in this device's store, in hex. */
  digest(name: string): Promise<string>;
  cpu(): Promise<CpuByProcess>;
  stop(): Promise<void>;
}

/** Starts a device and creates an account with a first-admin link or an invite. */
export type StartMember = (link: string) => Promise<Member>;
