// Tells how wrong this node's clock is. Every frame carries the sender's clock; a node whose clock is far from
// the median of all clocks timestamps entries with that median. With fewer than three clocks it is impossible to
// tell which one is wrong.

import type { Clock } from './clock.ts';

const CLOCKS_MIN = 3;
const DEVIATION_MS_MAX = 5_000;
const SAMPLES_MAX = 8;
const SAMPLE_AGE_MS_MAX = 10_000;
/** This node reads its clock at every tick. A longer gap means that the process was paused. */
const SILENCE_MS_MAX = 2_000;
/** For so long after a pause, frames may arrive that were sent during it and waited in the socket. */
const AFTER_PAUSE_MS = 2_000;

interface Sample {
  /** The peer's clock minus this node's monotonic time. It stays valid when this node's clock is set. */
  readonly baseMs: number;
  readonly atMs: number;
}

export interface ClockGuardPorts {
  readonly self: string;
  readonly clock: Pick<Clock, 'nowMs' | 'monotonicMs'>;
  readonly places: { readonly machineOf: (nodeId: string) => string };
}

export class ClockGuard {
  readonly #ports: ClockGuardPorts;
  readonly #samples = new Map<string, Sample[]>();
  #medianBaseMs: number | undefined;
  #lastMs: number | undefined;
  #trustedFromMs = 0;

  constructor(ports: ClockGuardPorts) {
    this.#ports = ports;
  }

  /** How far this node's clock is ahead (negative: behind); 0 while it counts as right. A jump shows at once. */
  get aheadMs(): number {
    if (this.#medianBaseMs === undefined) return 0;
    const { clock } = this.#ports;
    const aheadMs = Math.round(clock.nowMs() - clock.monotonicMs() - this.#medianBaseMs);
    return Math.abs(aheadMs) > DEVIATION_MS_MAX ? aheadMs : 0;
  }

  /** Whether the clock of a peer is far from the median. */
  isOff(nodeId: string): boolean {
    const [medianMs, baseMs] = [this.#medianBaseMs, this.#baseMsOf(nodeId)];
    if (medianMs === undefined || baseMs === undefined) return false;
    return Math.abs(baseMs - medianMs) > DEVIATION_MS_MAX;
  }

  /** Records the clock in a frame that has just arrived. */
  observe(nodeId: string, clockMs: number): void {
    const atMs = this.#readMonotonic();
    if (atMs < this.#trustedFromMs) return;
    const samples = this.#samples.get(nodeId) ?? [];
    samples.push({ baseMs: clockMs - atMs, atMs });
    if (samples.length > SAMPLES_MAX) samples.shift();
    this.#samples.set(nodeId, samples);
  }

  /** Call this at every tick. */
  isClockOff(): boolean {
    const { self, clock, places } = this.#ports;
    const monotonicMs = this.#readMonotonic();
    const byNode = new Map<string, number>();
    for (const nodeId of this.#samples.keys()) {
      const baseMs = this.#baseMsOf(nodeId);
      if (baseMs !== undefined) byNode.set(nodeId, baseMs);
    }
    byNode.set(self, clock.nowMs() - monotonicMs);
    // The nodes of a machine share its clock: three of them must not outvote two other machines.
    const { machineOf } = places;
    const byMachine = new Map([...byNode].map(([nodeId, baseMs]) => [machineOf(nodeId), baseMs]));
    this.#medianBaseMs = median(byMachine) ?? median(byNode);
    return this.aheadMs !== 0;
  }

  /** undefined without a recent frame, since the peer's clock may have been set meanwhile. */
  #baseMsOf(nodeId: string): number | undefined {
    const oldestMs = (this.#lastMs ?? 0) - SAMPLE_AGE_MS_MAX;
    const fresh = (this.#samples.get(nodeId) ?? []).filter(({ atMs }) => atMs > oldestMs);
    // A delayed frame makes the peer's clock look late, never early.
    return fresh.length === 0 ? undefined : Math.max(...fresh.map(({ baseMs }) => baseMs));
  }

  /** Also notices that the process was paused. */
  #readMonotonic(): number {
    const monotonicMs = this.#ports.clock.monotonicMs();
    const silenceMs = monotonicMs - (this.#lastMs ?? monotonicMs);
    if (silenceMs > SILENCE_MS_MAX) this.#trustedFromMs = monotonicMs + AFTER_PAUSE_MS;
    this.#lastMs = monotonicMs;
    return monotonicMs;
  }
}

function median(clocks: ReadonlyMap<string, number>): number | undefined {
  if (clocks.size < CLOCKS_MIN) return undefined;
  return [...clocks.values()].sort((a, b) => a - b)[Math.floor(clocks.size / 2)];
}
