// Every SPEED_SAMPLE_MS, samples the speed of active file transfers, cancels block requests to peers that have stopped
// responding, and updates the view.

import type { Clock } from '../../base/ports.ts';
import { FAST_PEERS_BYTES_PER_SECOND, SLOW_PEERS_MS, SPEED_SAMPLE_MS } from '../limits.ts';
import type { FileState } from './file-state.ts';

export class TransferActivity {
  readonly #clock: Clock;
  readonly #onChanged: (id: string) => void;
  /** These files have a current or very recent transfer. */
  readonly #active = new Set<FileState>();
  #cancel: (() => void) | undefined;
  #stopped = false;
  #slowMs = 0;
  /** Counts the bytes received from peers since the last sample. */
  #bytesFromPeers = 0;

  constructor(clock: Clock, onChanged: (id: string) => void) {
    this.#clock = clock;
    this.#onChanged = onChanged;
  }

  /** Marks a file as active after a block was requested or sent. */
  markActive(fileState: FileState): void {
    this.#active.add(fileState);
    if (!this.#stopped) this.#cancel ??= this.#clock.after(SPEED_SAMPLE_MS, () => this.#sample());
  }

  onReceived(bytes: number): void {
    this.#bytesFromPeers += bytes;
  }

  /** Returns whether downloads from connected devices are under way and have been slow for a while. */
  get arePeersSlow(): boolean {
    return this.#slowMs >= SLOW_PEERS_MS;
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
  }

  #sample(): void {
    this.#cancel = undefined;
    const now = this.#clock.nowMs();
    for (const fileState of [...this.#active]) {
      const { download, otherWay, file, sentSpeed } = fileState;
      sentSpeed.sample(now);
      download?.speed.sample(now);
      otherWay?.speed.sample(now);
      download?.checkSilence();
      if (download?.receiving || otherWay?.speed.active || sentSpeed.active)
        this.markActive(fileState);
      else this.#active.delete(fileState);
      this.#onChanged(file.id);
    }
    const rate = (this.#bytesFromPeers * 1000) / SPEED_SAMPLE_MS;
    this.#bytesFromPeers = 0;
    const isSlow =
      rate < FAST_PEERS_BYTES_PER_SECOND && [...this.#active].some((it) => it.download?.receiving);
    this.#slowMs = isSlow ? this.#slowMs + SPEED_SAMPLE_MS : 0;
  }
}
