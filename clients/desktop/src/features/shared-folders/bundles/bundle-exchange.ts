// Sends and receives one folder's bundles, outside the folder's own work queue.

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

  /** Starts any work that is due. Called after each pass of the folder, and whenever the pool may have changed. */
  check(): void {
    this.backup.check();
    if (!this.#mayWork) return;
    this.sender.takeStock();
    this.#isDue = true;
    if (!this.#isRunning && performance.now() >= this.#restsUntilMs) void this.#run();
  }

  /** Returns true if a bundle is being packed, or if on-demand devices are still waiting for a bundle. */
  get isBusy(): boolean {
    return this.#isRunning || this.#forOnDemandDevices.isSending;
  }

  /** Ends all pauses, so that delayed bundles are sent at once. */
  hurry(): void {
    this.sender.pace.hurry();
    this.#forOnDemandDevices.pace.hurry();
    if (this.backup.isOn) this.backup.endPause();
  }

  /** Called when the pool has closed. The bundles are read again when the pool is next opened. */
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
      // The usual cause is that a file changed while it was being packed, and then the file's next batch is already on
      // the way.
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
