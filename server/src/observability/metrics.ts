// Defines the metrics of a node. They are served on a private port only, and no label names a user, device, pool or
// address.

import { VERSION } from '@rockpool/cli';
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client';
import { type MetricSources, stateGauges } from './state-gauges.ts';

/**
 * These default gauges of prom-client are removed, because Prometheus reserves the suffix `_total` for counters. The
 * gauges without that suffix give the same numbers, split by type.
 */
const MISNAMED = [
  'nodejs_active_handles_total',
  'nodejs_active_requests_total',
  'nodejs_active_resources_total',
];
const COMMIT_BUCKETS_SECONDS = [0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10];

/**
 * Adds the metrics that every Rockpool program reports. They are added only at the first request, because collecting
 * them wakes the process every 10 ms.
 */
export function withProcessMetrics(registry: Registry): Registry {
  if (registry.getSingleMetric('rockpool_build_info') !== undefined) return registry;
  collectDefaultMetrics({ register: registry });
  for (const name of MISNAMED) registry.removeSingleMetric(name);
  new Gauge({
    name: 'rockpool_build_info',
    help: 'Always 1; its label is the version of Rockpool that this program runs',
    labelNames: ['version'],
    registers: [registry],
  }).set({ version: VERSION }, 1);
  return registry;
}

export class Metrics {
  readonly #registry = new Registry();
  /**
   * The counters read these plain sums when they are collected, because calling `inc` for each frame would take a tenth
   * of the time spent on a signal.
   */
  readonly #sums = { local: 0, remote: 0, signalBytes: 0, received: 0, sent: 0 };
  readonly #refused: Counter<'code'>;
  readonly #connectionsRefused: Counter;
  readonly #commitSeconds: Histogram;
  readonly #pushes = new Counter({
    name: 'rockpool_pushes_total',
    help: 'Notifications for closed browsers: sent, unwanted, gone, unlisted, limited or failed',
    labelNames: ['outcome'],
    registers: [this.#registry],
  });
  readonly #unconnected = new Counter({
    name: 'rockpool_failed_connections_total',
    help: 'Reports of devices that could not connect to another one, by the state of the relay: none, unreached or closed',
    labelNames: ['relay'],
    registers: [this.#registry],
  });
  #readGauges: () => Promise<void> = async () => {};

  constructor() {
    const registers = [this.#registry];
    const sums = this.#sums;
    const sumOf = (name: keyof typeof sums) =>
      function (this: Counter) {
        this.reset();
        this.inc(sums[name]);
      };
    new Counter({
      name: 'rockpool_signals_relayed_total',
      help: 'Signals passed on to a device at this node (local) or at another node (remote)',
      labelNames: ['route'],
      registers,
      collect() {
        this.reset();
        for (const route of ['local', 'remote'] as const) this.inc({ route }, sums[route]);
      },
    });
    new Counter({
      name: 'rockpool_signal_bytes_total',
      help: 'Bytes of the encrypted bodies of the signals that were passed on',
      registers,
      collect: sumOf('signalBytes'),
    });
    new Counter({
      name: 'rockpool_websocket_received_bytes_total',
      help: 'Payload bytes of WebSocket messages received',
      registers,
      collect: sumOf('received'),
    });
    new Counter({
      name: 'rockpool_websocket_sent_bytes_total',
      help: 'Payload bytes of WebSocket messages sent',
      registers,
      collect: sumOf('sent'),
    });
    this.#refused = new Counter({
      name: 'rockpool_refused_total',
      help: 'Requests, upgrades and sockets refused, by error code',
      labelNames: ['code'],
      registers,
    });
    this.#connectionsRefused = new Counter({
      name: 'rockpool_connections_refused_total',
      help: 'Connections of clients refused because of the limit of open files',
      registers,
    });
    this.#commitSeconds = new Histogram({
      name: 'rockpool_commit_duration_seconds',
      help: 'Time from submitting a command to its reply, including the fsyncs of a majority',
      buckets: COMMIT_BUCKETS_SECONDS,
      registers,
    });
  }

  signalRelayed(route: 'local' | 'remote', bodyBytes: number): void {
    this.#sums[route] += 1;
    this.#sums.signalBytes += bodyBytes;
  }

  received(bytes: number): void {
    this.#sums.received += bytes;
  }

  sent(bytes: number): void {
    this.#sums.sent += bytes;
  }

  refused(code: string): void {
    this.#refused.inc({ code });
  }

  unconnected(relay: string): void {
    this.#unconnected.inc({ relay });
  }

  pushed(outcome: string): void {
    this.#pushes.inc({ outcome });
  }

  connectionRefused(): void {
    this.#connectionsRefused.inc();
  }

  committed(seconds: number): void {
    this.#commitSeconds.observe(seconds);
  }

  get contentType(): string {
    return this.#registry.contentType;
  }

  /** Resolves with the metrics in the Prometheus text format. */
  async text(): Promise<string> {
    await this.#readGauges();
    return await withProcessMetrics(this.#registry).metrics();
  }

  /** Registers gauges whose values are read from `sources` at each request. */
  observe(sources: MetricSources): void {
    this.#readGauges = stateGauges(this.#registry, sources);
  }
}
