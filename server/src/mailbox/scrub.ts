// [STBY-6] Reads all tables, rows and block files repeatedly, so that damage is found while another mailbox still has a
// good copy.

import { asBuffer } from './rows.ts';
import { COMPARED_KEY_RANGE } from './standby/replica.ts';
import type { Store } from './store.ts';

/** One step runs each second, and reads at most this much. */
const STEP = { bytes: 2 * 1024 * 1024, rows: 256 };
/** The pause after a full scan grows with the scan's duration, so that scrubbing takes a twentieth of the time. */
const PAUSE = { minMs: 60_000, perPassMs: 20 };

export class Scrub {
  readonly #nowMs: () => number;
  #from: Uint8Array = COMPARED_KEY_RANGE.from;
  #beginMs: number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
    this.#beginMs = nowMs();
  }

  /** Reads the next rows. The store itself discards an item that turns out damaged, and rejects for a damaged table. */
  async step(store: Store): Promise<void> {
    if (this.#nowMs() < this.#beginMs) return;
    if (this.#from === COMPARED_KEY_RANGE.from) await store.verify();
    const { replica } = store;
    const { keys, to } = await replica.page(this.#from, COMPARED_KEY_RANGE.to, STEP.rows);
    let bytes = 0;
    for (const key of keys) {
      this.#from = key;
      if (bytes >= STEP.bytes) return;
      bytes += (await replica.read(asBuffer(key)))?.data?.length ?? 0;
    }
    this.#from = to;
    if (Buffer.compare(to, COMPARED_KEY_RANGE.to) < 0) return;
    const passMs = this.#nowMs() - this.#beginMs;
    this.#from = COMPARED_KEY_RANGE.from;
    this.#beginMs = this.#nowMs() + Math.max(PAUSE.minMs, PAUSE.perPassMs * passMs);
  }
}
