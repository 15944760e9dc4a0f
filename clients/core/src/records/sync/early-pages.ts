// Asks other devices for the newest pages of long logs, so that users see those pages before all older records have
// arrived. Each page is requested from one device, and from the next device if the first sends nothing valid.

import { decodeAnyRecord, type WireRecord } from '@rockpool/protocol';
import type { Scope } from '../../base/scope.ts';
import { PAGE_TIMEOUT_MS, PAGES_ASKED_MAX } from '../limits.ts';
import { logKeyOf } from '../logs/device-log.ts';
import type { EarlyRecords } from '../logs/early-records.ts';
import type { PeerSync } from './peer-sync.ts';

export interface EarlyPagesDeps {
  readonly scope: Pick<Scope, 'after' | 'isClosed'>;
  readonly early: EarlyRecords;
  peers(): Iterable<PeerSync>;
  refreshChains(): Promise<void>;
}

interface PageRequest {
  readonly sync: PeerSync;
  readonly cancelTimeout: () => void;
  isAnswered: boolean;
}

export class EarlyPages {
  readonly #deps: EarlyPagesDeps;
  /** The logs of which pages may be missing. The newest pages of all logs are requested before any older page. */
  readonly #queue = new Set<string>();
  readonly #pendingRequests = new Map<string, PageRequest>();

  constructor(deps: EarlyPagesDeps) {
    this.#deps = deps;
  }

  /** Must be called when these logs have grown, on this device or on another. */
  ask(logKeys: Iterable<string>): void {
    if (this.#deps.scope.isClosed || this.#deps.early.isFull) return;
    for (const key of logKeys) this.#queue.add(key);
    for (const key of this.#queue) {
      // A log with a pending request can leave the queue, because the answer queues the log again.
      if (this.#pendingRequests.has(key) || !this.#requestPageOrWait(key)) this.#queue.delete(key);
    }
  }

  /** Requests the log's next missing page, if any. Returns true if all devices that have the page are too busy. */
  #requestPageOrWait(key: string): boolean {
    let isBusy = false;
    for (const sync of this.#deps.peers()) {
      const page = this.#deps.early.missingPage(key, sync.storedLength(key));
      if (page === undefined || sync.logsWithoutPages.has(key)) continue;
      if (sync.pagesAsked >= PAGES_ASKED_MAX) isBusy = true;
      else if (sync.askForPage(key, page)) {
        const cancelTimeout = this.#deps.scope.after(PAGE_TIMEOUT_MS, () =>
          this.#finishRequest(key, false),
        );
        this.#pendingRequests.set(key, { sync, cancelTimeout, isAnswered: false });
        sync.pagesAsked++;
        return false;
      }
    }
    return isBusy;
  }

  async onPage(sync: PeerSync, records: readonly WireRecord[]): Promise<void> {
    const signed = records[0] && decodeAnyRecord(records[0].record);
    if (!signed?.ok) return;
    const key = logKeyOf(signed.value.header.device, signed.value.header.incarnation);
    const question = this.#pendingRequests.get(key);
    if (question?.sync !== sync || question.isAnswered) return;
    question.isAnswered = true;
    const { early, refreshChains } = this.#deps;
    let result = await early.add(records);
    if (result === 'needsChains') {
      await refreshChains();
      if (!this.#deps.scope.isClosed) result = await early.add(records);
    }
    if (this.#pendingRequests.get(key) === question) this.#finishRequest(key, result === 'added');
  }

  #finishRequest(key: string, isValid: boolean): void {
    const question = this.#pendingRequests.get(key);
    if (question === undefined) return;
    question.cancelTimeout();
    question.sync.pagesAsked--;
    if (!isValid) question.sync.logsWithoutPages.add(key);
    this.#pendingRequests.delete(key);
    this.ask([key]);
  }

  removePeer(sync: PeerSync): void {
    for (const [key, question] of [...this.#pendingRequests]) {
      if (question.sync === sync) this.#finishRequest(key, false);
    }
  }
}
