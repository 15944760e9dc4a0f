/*
 * Measures the CPU time and memory of the busiest node in clusters of three, five and nine nodes under the same load (mix.ts). All nodes
 * run on this machine, but each has a peer address of its own, so that votes and leaders spread as over machines.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Bench, Sample } from '../harness/bench.ts';
import { processCpuSeconds } from '../harness/process-cpu.ts';
import { processResidentKib } from '../harness/process-memory.ts';
import { missingForNodes } from '../raft/requirements.ts';
import { LOOPBACK } from '../signal/loopback.ts';
import { GrowingCluster, type RunningNode } from './growing-cluster.ts';
import { Mix } from './mix.ts';
import { createDevices, type Device } from './population.ts';

const SIZES = { ours: 9, five: 5, three: 3 };
const DEVICES = 512;
const SOCKETS = 3_000;
const WARM_UP_ARRIVALS = 100;
const SECONDS_FACTOR = 5;
/** Time for a node to collect its garbage and to release the buffers in it. */
const COLLECTION_MS = 1_000;

export interface Load {
  readonly devices: readonly Device[];
  readonly sockets: number;
  /** For each node, because each compiles its own code. */
  readonly warmUpArrivals: number;
  readonly seconds: number;
}

let directory: string | undefined;

export const scaleBench: Bench = {
  name: 'scale',
  summary: 'CPU and memory of the busiest of 3, 5 and 9 nodes under the same load',
  missingRequirement: missingForNodes,
  async contestants() {
    directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
    const cluster = new GrowingCluster(directory);
    const devices = await prepare(cluster, DEVICES, Object.values(SIZES).toReversed());
    return Object.entries(SIZES).map(([key, size]) => ({
      key,
      description: `${size} nodes as shipped, production settings`,
      measure: (seconds) =>
        measure(cluster, size, {
          devices,
          sockets: SOCKETS,
          warmUpArrivals: WARM_UP_ARRIVALS,
          seconds: seconds * SECONDS_FACTOR,
        }),
    }));
  },
  async cleanUp() {
    if (directory !== undefined) await rm(directory, { recursive: true, force: true });
  },
  defaultRounds: 1,
  ratios: [
    { key: 'busiestCpu', figure: 'busiestCpu', peer: 'three' },
    { key: 'busiestCpuOfFive', figure: 'busiestCpu', of: 'five', peer: 'three' },
    { key: 'busiestMiB', figure: 'busiestMiB', peer: 'three' },
  ],
};

/** Creates the devices, and saves the cluster at each of these ascending sizes. */
async function prepare(
  cluster: GrowingCluster,
  count: number,
  sizes: readonly number[],
): Promise<readonly Device[]> {
  try {
    const devices = await createDevices(await cluster.found(), count);
    for (const [at, size] of sizes.entries()) {
      const before = sizes[at - 1];
      if (before !== undefined) await cluster.startSaved(before);
      await cluster.growAndSave(size);
    }
    return devices;
  } finally {
    await cluster.stop();
  }
}

/** CPU figures are percent of a core. */
async function measure(cluster: GrowingCluster, size: number, load: Load): Promise<Sample> {
  const { devices, sockets, warmUpArrivals, seconds } = load;
  let mix: Mix | undefined;
  try {
    await cluster.startSaved(size);
    await cluster.settle();
    const { nodes } = cluster;
    const ports = nodes.map(({ port }) => port);
    mix = new Mix(ports, devices);
    await mix.warmUp(warmUpArrivals * size);
    await mix.openStanding(sockets);
    const startedMs = performance.now();
    const cpuSince = cpuCounter(nodes);
    const work = await mix.run(seconds);
    const cpu = cpuSince(seconds);
    const lateSeconds = (performance.now() - startedMs) / 1000 - seconds;
    const busiestMiB = Math.max(...nodes.map(({ pid }) => processResidentKib(pid))) / 1024;
    await mix.close();
    const figures = { busiestCpu: Math.max(...cpu), allCpu: sum(cpu), busiestMiB, lateSeconds };
    const idleCpu = await idleCpuOf(nodes, seconds / 4);
    return { ...figures, idleCpu, ...(await presenceCostOf(mix, nodes, idleCpu)), ...work };
  } finally {
    await mix?.close();
    await cluster.stop();
  }
}

/** The function gives each node's CPU time since this call, in percent of that many seconds. */
function cpuCounter(nodes: readonly RunningNode[]): (seconds: number) => readonly number[] {
  const counters = nodes.map(({ pid }) => ({ pid, before: processCpuSeconds(pid) }));
  return (seconds) =>
    counters.map(({ pid, before }) => (100 * (processCpuSeconds(pid) - before)) / seconds);
}

/** The mean of the nodes, after they have seen all sockets close. */
async function idleCpuOf(nodes: readonly RunningNode[], seconds: number): Promise<number> {
  await sleep(seconds * 500);
  const cpuSince = cpuCounter(nodes);
  await sleep(seconds * 1000);
  return sum(cpuSince(seconds)) / nodes.length;
}

/** What it costs a node to know of a device that comes online at another node. */
async function presenceCostOf(
  mix: Mix,
  nodes: readonly RunningNode[],
  idleCpu: number,
): Promise<Sample> {
  const [, ...others] = nodes;
  const [other] = others;
  if (other === undefined) throw new Error('there is no second node');
  const before = await heapBytesOf(other);
  const startedMs = performance.now();
  const cpuSince = cpuCounter(others);
  const devices = await mix.watchAllAtFirstNode();
  const seconds = (performance.now() - startedMs) / 1000;
  const share = (sum(cpuSince(seconds)) / others.length - idleCpu) / 100;
  return {
    presenceCpuMs: (share * seconds * 1000) / devices,
    presenceBytes: ((await heapBytesOf(other)) - before) / devices,
  };
}

/** The main thread's heap and buffers after garbage collection. */
async function heapBytesOf({ pid, metricsPort }: RunningNode): Promise<number> {
  process.kill(pid, 'SIGUSR2');
  await sleep(COLLECTION_MS);
  const text = await (await fetch(`http://${LOOPBACK}:${metricsPort}/metrics`)).text();
  const lines = text.matchAll(/^nodejs_(?:heap_size_used|external_memory)_bytes (\d+)$/gm);
  return sum([...lines].map(([, bytes]) => Number(bytes)));
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
