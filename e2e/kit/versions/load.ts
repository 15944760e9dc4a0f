// People who use a cluster all the time, and notice when it does not serve them.
import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { eventually, WAIT_MAX_MS } from '../waiting.ts';
import type { Device } from './device.ts';

/** Between two calls of `isServed`, so that writers stay below POOL_INVITES_OPEN_MAX however long a restart takes. */
const SUCCESSES_MAX = 60;
const WRITE_EVERY_MS = 700;
/**
 * Others answer OFFERS_PER_MINUTE_MAX offers of a device, and none for the rest of that minute. They also do not restart
 * a connection that is younger than RESTART_AFTER_MS.
 */
const CONNECT_EVERY_MS = 4_000;
/** The running task must end, the device must open again, and the next task must succeed. */
const SERVED_MAX_MS = 3 * WAIT_MAX_MS;
const RETRY_AFTER_MS = 100;

/** Repeats a task, and measures the longest time in which it did not succeed. */
export abstract class Load {
  readonly device: Device;
  successes = 0;
  longestWaitMs = 0;
  /** How often each error was met. */
  readonly errors = new Map<string, number>();
  readonly #pauseMs: number;
  /** The numbers of the newest task, and of the newest that has succeeded. */
  readonly #newest = { begun: 0, served: 0 };
  #pausesAt = SUCCESSES_MAX;
  #isEnding = false;
  #running: Promise<void> | undefined;

  constructor(device: Device, pauseMs: number) {
    this.device = device;
    this.#pauseMs = pauseMs;
  }

  start(): void {
    this.#running = this.#repeat();
  }

  async end(): Promise<void> {
    this.#isEnding = true;
    await this.#running;
  }

  /** Resolves when a task that began after this call has succeeded. */
  isServed(): Promise<void> {
    this.#pausesAt = this.successes + SUCCESSES_MAX;
    const { begun } = this.#newest;
    return eventually(() => assert.ok(this.#newest.served > begun, this.figures), SERVED_MAX_MS);
  }

  get figures(): string {
    const errors = [...this.errors].map(([code, count]) => `, ${count} times ${code}`).join('');
    const seconds = (this.longestWaitMs / 1000).toFixed(1);
    return `${this.device.name}: ${this.successes} successes, longest wait ${seconds} s${errors}`;
  }

  /** What a further task needs of this machine alone. It does not count as waiting. */
  protected async prepare(): Promise<void> {}

  protected abstract task(): Promise<void>;

  async #repeat(): Promise<void> {
    let waitingSinceMs = performance.now();
    while (!this.#isEnding) {
      this.#newest.begun += 1;
      const error = await this.task().catch((reason: Error) => reason);
      this.longestWaitMs = Math.max(this.longestWaitMs, performance.now() - waitingSinceMs);
      if (error instanceof Error) {
        this.errors.set(error.message, (this.errors.get(error.message) ?? 0) + 1);
        await setTimeout(RETRY_AFTER_MS);
      } else {
        this.successes += 1;
        this.#newest.served = this.#newest.begun;
        do await setTimeout(this.#pauseMs);
        while (this.successes >= this.#pausesAt && !this.#isEnding);
        await this.prepare();
        waitingSinceMs = performance.now();
      }
    }
  }
}

/** Makes an invite, which is a statement, and writes a message, again and again. */
export class Writer extends Load {
  /** The public keys of all acknowledged invites. */
  readonly invites: Uint8Array[] = [];
  readonly texts: string[] = [];

  constructor(device: Device) {
    super(device, WRITE_EVERY_MS);
  }

  protected async task(): Promise<void> {
    this.invites.push(await this.device.invite());
    const text = `${this.device.name} ${this.texts.length}`;
    await this.device.say(text);
    this.texts.push(text);
  }
}

/** Opens the device and connects to the others, which takes signals of both sides, again and again. */
export class Caller extends Load {
  readonly #others: number;

  constructor(device: Device, others: number) {
    super(device, CONNECT_EVERY_MS);
    this.#others = others;
  }

  protected override async prepare(): Promise<void> {
    await this.device.close();
    await this.device.open();
  }

  protected async task(): Promise<void> {
    await this.device.connectedTo(this.#others);
  }
}
