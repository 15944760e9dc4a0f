/*
 * The process that generates the load. It opens sockets in two steps and measures the server's memory after each. Then it
 * sends signals and measures the server's CPU time. It fails after a refusal, a closed socket or an invalid message.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { totalCpuSeconds } from '../harness/process-cpu.ts';
import { settledKib } from '../harness/settled-memory.ts';
import { inBatches } from './in-batches.ts';
import type { LoadOptions, LoadReport } from './load-options.ts';
import { DEVICES_PER_POOL, OPENING_MAX, WARM_UP_SIGNALS_PER_POOL } from './load-shape.ts';
import { peerjsClients } from './peerjs-client.ts';
import { relayClients } from './relay-client.ts';
import { rockpoolClients } from './rockpool-client.ts';
import type { Listener, SignalClient } from './signal-client.ts';
import { SignalLanes } from './signal-lanes.ts';

/** Signals that have not arrived this long after the end count as lost. */
const ARRIVAL_MAX_MS = 20_000;
const ARRIVAL_CHECK_MS = 10;

const order: LoadOptions = JSON.parse(process.argv[2] ?? '');
const [port = 0] = order.ports;
let lanes: SignalLanes | undefined;
const listener: Listener = {
  onSignal: (at, from, body) => lanes?.onSignal(at, from, body),
  onError: (reason) => {
    throw new Error(reason);
  },
};
const open = {
  rockpool: () => rockpoolClients(order.ports, order.membersPath),
  relay: () => relayClients(port),
  peerjs: () => peerjsClients(port),
}[order.kind]();

const clients: SignalClient[] = [];
await openUpTo(order.groups.few);
const kibFew = await totalKib();
await openUpTo(order.groups.many);
const kibMany = await totalKib();
const report: LoadReport = { kibFew, kibMany, ...(await relay()) };
process.stdout.write(`${JSON.stringify(report)}\n`);
process.exit();

async function totalKib(): Promise<number> {
  return (await Promise.all(order.pids.map(settledKib))).reduce((sum, kib) => sum + kib);
}

async function openUpTo(groups: number): Promise<void> {
  const missing = groups * DEVICES_PER_POOL - clients.length;
  const indexes = Array.from({ length: missing }, (_, i) => clients.length + i);
  clients.push(...(await inBatches(indexes, OPENING_MAX, (index) => open(index, listener))));
}

async function relay(): Promise<Omit<LoadReport, 'kibFew' | 'kibMany'>> {
  const groups: SignalClient[][] = [];
  for (let first = 0; first < clients.length; first += DEVICES_PER_POOL) {
    groups.push(clients.slice(first, first + DEVICES_PER_POOL));
  }
  lanes = new SignalLanes(groups);
  lanes.start();
  while (lanes.delivered < WARM_UP_SIGNALS_PER_POOL * groups.length) await sleep(ARRIVAL_CHECK_MS);
  const before = lanes.delivered;
  const cpuBefore = totalCpuSeconds(order.pids);
  const startedMs = performance.now();
  await sleep(order.seconds * 1000);
  const elapsedSeconds = (performance.now() - startedMs) / 1000;
  const cpuSeconds = totalCpuSeconds(order.pids) - cpuBefore;
  const delivered = lanes.delivered - before;
  lanes.stop();
  const deadlineMs = performance.now() + ARRIVAL_MAX_MS;
  while (lanes.underway > 0 && performance.now() < deadlineMs) await sleep(ARRIVAL_CHECK_MS);
  // Wrong and lost signals count even if they were sent outside the measurement.
  return { delivered, wrong: lanes.wrong, lost: lanes.underway, cpuSeconds, elapsedSeconds };
}
