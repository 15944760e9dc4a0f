// [CLI-8] Asks for the records that other devices have announced. Each log is requested from one device at a time, so
// that a record arrives once, however many neighbours have it.

import type { Scope } from '../../base/scope.ts';
import { WANT_TIMEOUT_MS } from '../limits.ts';
import { deviceOf } from '../logs/device-log.ts';
import type { PeerSync } from './peer-sync.ts';

export interface WantedLogsDeps {
  readonly scope: Pick<Scope, 'after' | 'isClosed'>;
  /** Returns the local length of a log, or Infinity if no further record would count. */
  lengthOf(key: string): number;
  peers(): Iterable<PeerSync>;
}

interface LogRequest {
  readonly sync: PeerSync;
  /** The request counts as answered once the log has this length. */
  readonly upTo: number;
  readonly cancelTimeout: () => void;
}

export class WantedLogs {
  readonly #deps: WantedLogsDeps;
  readonly #pendingRequests = new Map<string, LogRequest>();

  constructor(deps: WantedLogsDeps) {
    this.#deps = deps;
  }

  /** Must be called when these logs have grown, on this device or on another. */
  ask(keys: Iterable<string>): void {
    if (this.#deps.scope.isClosed) return;
    const asked = new Map<PeerSync, string[]>();
    for (const key of keys) {
      const length = this.#deps.lengthOf(key);
      const before = this.#pendingRequests.get(key);
      if (before !== undefined && length < before.upTo) continue;
      this.#finishRequest(key);
      const sync = this.#sourceOf(key, length, before?.sync);
      if (sync === undefined) continue;
      sync.wantedAt.set(key, length);
      this.#wait(key, sync, Math.max(length + 1, sync.storedLength(key)));
      const others = asked.get(sync) ?? [];
      asked.set(sync, others);
      others.push(key);
    }
    for (const [sync, wanted] of asked) sync.want(wanted);
  }

  /**
   * Chooses the device to ask. The device that was asked last is preferred, because it may still be sending. The log's
   * author comes next, because it sends its new records anyway.
   */
  #sourceOf(key: string, length: number, before: PeerSync | undefined): PeerSync | undefined {
    const untried = [...this.#deps.peers()].filter(({ wantedAt }) => wantedAt.get(key) !== length);
    const holders = untried.filter((sync) => sync.storedLength(key) > length);
    if (holders.length === 0) return undefined;
    const author = untried.find(({ peer }) => peer.device === deviceOf(key));
    return holders.find((sync) => sync === before) ?? author ?? holders[0];
  }

  #wait(key: string, sync: PeerSync, upTo: number): void {
    const length = this.#deps.lengthOf(key);
    const cancelTimeout = this.#deps.scope.after(WANT_TIMEOUT_MS, () => {
      this.#pendingRequests.delete(key);
      const now = this.#deps.lengthOf(key);
      if (now < upTo && (now > length || sync.framesUnstored > 0)) this.#wait(key, sync, upTo);
      else this.ask([key]);
    });
    this.#pendingRequests.set(key, { sync, upTo, cancelTimeout });
  }

  #finishRequest(key: string): void {
    this.#pendingRequests.get(key)?.cancelTimeout();
    this.#pendingRequests.delete(key);
  }

  removePeer(sync: PeerSync): void {
    const keys = [...this.#pendingRequests].flatMap(([key, it]) => (it.sync === sync ? [key] : []));
    for (const key of keys) this.#finishRequest(key);
    this.ask(keys);
  }
}
