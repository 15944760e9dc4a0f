import { setTimeout as sleep } from 'node:timers/promises';
import { type Bytes, decodeClientFrame, decodeServerFrame } from '@rockpool/protocol';
import type { Sample } from '../harness/bench.ts';

const CHECK_MS = 500;
const WAIT_MAX_MS = 30 * 60_000;
const TELL_EVERY_MS = 60_000;
/** The mailbox answers a `wait` after 25 seconds without changes. */
const WAIT_RENEWED_MS = 24_000;

/** Counts what one device asks of its servers, without what it repeats only to stay connected. */
export class Traffic {
  readonly requests: Record<string, number> = {};
  signals = 0;
  rateRefusals = 0;
  /** A device that a node has told to wait is silent, but has not finished. */
  #heldUntilMs = 0;
  #waitMs = Number.POSITIVE_INFINITY;

  onSent(frame: Bytes): void {
    const decoded = decodeClientFrame(frame);
    if (!decoded.ok) throw new Error(`a device sent an unknown frame: ${decoded.detail}`);
    const { type } = decoded.value;
    if (type === 'signal') this.signals += 1;
    else if (type !== 'ping') this.#add(`node.${type}`);
  }

  onReceived(frame: Bytes): void {
    const decoded = decodeServerFrame(frame);
    if (!decoded.ok || decoded.value.type !== 'error' || decoded.value.code !== 'LIMIT_RATE')
      return;
    this.rateRefusals += 1;
    const untilMs = performance.now() + (decoded.value.retryAfterMs ?? 0);
    this.#heldUntilMs = Math.max(this.#heldUntilMs, untilMs);
  }

  onHttp(path: string, nowMs = performance.now()): void {
    const [, first, name = 'info'] = path.split('/');
    const isRenewal = name === 'wait' && nowMs - this.#waitMs >= WAIT_RENEWED_MS;
    if (name === 'wait') this.#waitMs = nowMs;
    if (first === 'mailbox' && !isRenewal) this.#add(`mailbox.${name}`);
    if (first === 'notify') this.#add('node.notify');
  }

  /** Stays the same while the device has nothing to do. */
  get activity(): Sample {
    const heldMs = Math.max(0, this.#heldUntilMs - performance.now());
    return { ...this.requests, signals: this.signals, heldMs };
  }

  #add(kind: string): void {
    this.requests[kind] = (this.requests[kind] ?? 0) + 1;
  }
}

/** Waits until no count has changed for `quietMs`. */
export async function untilQuiet(counts: () => Promise<Sample>, quietMs: number): Promise<void> {
  const startMs = performance.now();
  let [before, toldMs] = [await counts(), startMs];
  // Checks are counted instead of time, so that a process which stood still does not seem quiet.
  for (let checks = 0; checks * CHECK_MS < quietMs; checks++) {
    await sleep(CHECK_MS);
    const now = await counts();
    const changed = Object.keys(now).filter((name) => now[name] !== before[name]);
    if (changed.length === 0) continue;
    [before, checks] = [now, -1];
    const words = `a device is still busy: ${changed.map((it) => `${it} ${now[it]}`).join(', ')}`;
    if (performance.now() - startMs > WAIT_MAX_MS) throw new Error(words);
    if (performance.now() - toldMs < TELL_EVERY_MS) continue;
    toldMs = performance.now();
    process.stderr.write(`${words}\n`);
  }
}
