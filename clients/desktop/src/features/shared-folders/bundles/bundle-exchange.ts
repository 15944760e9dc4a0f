// Runs the sending and receiving of one folder's parcels beside the folder's turns.

import type { Log } from '@rockpool/client-core';
import { ComputerBackup } from './backup.ts';
import { OnDemandBundleSender } from './on-demand-sender.ts';
import { BundleReceiver } from './receiver.ts';
import { BundleSender, type BundlesDeps } from './sender.ts';

export class BundleExchange {
  readonly sender: BundleSender;
  readonly receiver: BundleReceiver;
  readonly backup: ComputerBackup;
  readonly #forOnDemandDevices: OnDemandBundleSender;
  readonly #deps: BundlesDeps;
  readonly #log: Log;
  #isRunning = false;
  #isDue = false;
  #restsUntilMs = 0;

  constructor(deps: BundlesDeps, log: Log) {
    this.#deps = deps;
    this.#log = log;
    this.backup = new ComputerBackup(deps, () => this.#mayWork);
    deps.folder.context.backup = this.backup;
    this.sender = new BundleSender(deps, this.backup);
    this.receiver = new BundleReceiver(deps);
    this.#forOnDemandDevices = new OnDemandBundleSender(deps, this.backup);
  }

  /** Called after each turn of the folder, and whenever the pool may have changed. */
  check(): void {
    this.backup.check();
    if (!this.#mayWork) return;
    this.sender.takeStock();
    this.#isDue = true;
    if (!this.#isRunning && performance.now() >= this.#restsUntilMs) void this.#run();
  }

  /** Whether a parcel is being packed, or guests still wait for one. */
  get isBusy(): boolean {
    return this.#isRunning || this.#forOnDemandDevices.isSending;
  }

  /** What waits for a pause goes now. */
  hurry(): void {
    this.sender.pace.hurry();
    this.#forOnDemandDevices.pace.hurry();
    if (this.backup.isOn) this.backup.endPause();
  }

  /** The pool has closed. Its next opening reads the parcels again. */
  close(): void {
    this.#restsUntilMs = Infinity;
    this.backup.close();
    this.#deps.folder.context.bundles.clear();
  }

  get #mayWork(): boolean {
    const { folder, mail, topic, computers } = this.#deps;
    const { settings, halt, failure, isStarting, hasPool, context } = folder;
    const isStopped = halt !== undefined || failure !== undefined || context.stop.aborted;
    const isPaused = settings.isPaused || settings.isEmptied || settings.isRecovering;
    const isTold = computers().some(
      (it) => it.device === topic.self && it.number === settings.writer,
    );
    const isReady = mail.bundles.isRead && mail.records.mayWrite && isTold;
    return hasPool && isReady && !(isStarting || isStopped || isPaused);
  }

  async #run(): Promise<void> {
    const { context } = this.#deps.folder;
    this.#isRunning = true;
    try {
      while (this.#isDue && this.#mayWork && this.#restsUntilMs !== Infinity) {
        this.#isDue = false;
        await this.backup.report();
        await this.receiver.receive();
        await this.backup.keepOutranked();
        await this.sender.send();
        await this.#forOnDemandDevices.send();
      }
    } catch (cause) {
      // Most often a file has changed while it was packed, and its next batch is on the way.
      if (!context.stop.aborted) this.#log.warn('A parcel was not sent or taken, for now.', cause);
      this.#restsUntilMs = Math.max(
        this.#restsUntilMs,
        performance.now() + context.timing.markerMs,
      );
      context.wake(context.timing.markerMs + 1);
    }
    this.#isRunning = false;
  }
}
