/*
 * Measures the latency of signals in one pool while other clients disturb the node, or are very many. Each `p99Factor`
 * compares it with the calm seconds before. The other clients run at the lowest priority, since real ones would have
 * machines of their own. The control has the measured pool on a second node, which shares only the machine with the
 * disturbed one: no design can do better on that machine.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { constants, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freeTcpPort } from '@rockpool/server';
import type { Bench, Sample } from '../harness/bench.ts';
import { Child } from '../harness/child.ts';
import { processResidentKib } from '../harness/process-memory.ts';
import { waitUntilIdle } from '../harness/settled-memory.ts';
import { arrive, startCrowd } from '../reconnect/crowd.ts';
import { DEFAULT_GROUPS, DEVICES_PER_POOL } from '../signal/load-shape.ts';
import { enrolPools, type PreparedNode, prepareNode } from '../signal/prepared-node.ts';
import { connectBystanders } from './bystanders.ts';

const RETURNING = 10_000;
const SOCKETS = 20_000;
/** What a node keeps for its database, and some for the bystanders. */
const FILES_RESERVED = 1_300;
const LARGE_POOL = { people: 100, devicesPerPerson: 5 };
/** Every socket gets a heartbeat in this time. */
const HEARTBEAT_ROUND_MS = 20_000;
const DISTURB = join(import.meta.dirname, 'disturb-main.ts');

let directory: string | undefined;

export const loadBench: Bench = {
  name: 'load',
  summary: 'latency beside a slow reader, a flood, half-open connections and 20,000 sockets',
  async missingRequirement() {
    if (process.platform !== 'linux') return 'it needs all of 127.0.0.0/8';
    return socketsThatFit() >= RETURNING ? undefined : 'raise the limit of open files to 22,000';
  },
  async contestants() {
    directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
    const node = await prepare(directory);
    const second = await prepareNode(await mkdtemp(join(directory, 'second-')), 1);
    return [
      {
        key: 'ours',
        description: 'rockpool node, a cluster of one, production settings',
        measure: (seconds) =>
          whileRunning(node, (running) => {
            const bystanders = { port: running.port, path: `${node.membersPath}.bystanders` };
            return measure(running, bystanders, seconds);
          }),
      },
      {
        key: 'control',
        description: 'the same, with the measured pool on a second node that nobody disturbs',
        measure: (seconds) =>
          whileRunning(second, ({ port, membersPath: path }) =>
            whileRunning(node, (running) => measure(running, { port, path }, seconds)),
          ),
      },
    ];
  },
  async cleanUp() {
    if (directory !== undefined) await rm(directory, { recursive: true, force: true });
  },
  defaultRounds: 3,
  ratios: ['largePool', 'return'].map((key) => ({ key, figure: `p99Ms.${key}`, peer: 'control' })),
};

function socketsThatFit(): number {
  const files = /^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1];
  return files === undefined ? SOCKETS : Math.min(SOCKETS, Number(files) - FILES_RESERVED);
}

async function prepare(directory: string): Promise<PreparedNode> {
  const node = await prepareNode(directory, DEFAULT_GROUPS.many);
  const target = { data: node.data, port: await freeTcpPort() };
  const running = await node.start(target.port);
  try {
    await enrolPools(target, `${node.membersPath}.bystanders`, 1);
    await enrolPools(target, `${node.membersPath}.large`, 1, LARGE_POOL);
  } finally {
    await running.stop();
  }
  return node;
}

interface RunningNode {
  readonly pid: number;
  readonly port: number;
  readonly membersPath: string;
}

async function whileRunning(
  { start, membersPath }: PreparedNode,
  use: (node: RunningNode) => Promise<Sample>,
): Promise<Sample> {
  const port = await freeTcpPort();
  const node = await start(port);
  try {
    return await use({ pid: node.pid, port, membersPath });
  } finally {
    await node.stop();
  }
}

async function measure(
  { pid, port, membersPath }: RunningNode,
  bystanders: { readonly port: number; readonly path: string },
  seconds: number,
): Promise<Sample> {
  const sample: Record<string, number> = {};
  const p99During = await connectBystanders(bystanders.port, bystanders.path);
  const wait = () => sleep(seconds * 1000);
  const compare = async (name: string, work: () => Promise<unknown>, calm?: number) => {
    if (calm === undefined) await waitUntilIdle(pid);
    const calmMs = calm ?? (await p99During(wait));
    const p99Ms = await p99During(work);
    Object.assign(sample, { [`p99Ms.${name}`]: p99Ms, [`p99Factor.${name}`]: p99Ms / calmMs });
    return calmMs;
  };
  await p99During(wait);
  let calmMs = 0;
  for (const name of ['busyCore', 'slowReader', 'flood', 'halfOpen']) {
    const args = [DISTURB, `${port}`, membersPath];
    await withOthers(
      Child.start({ command: process.execPath, args, servesCalls: true }),
      async (others) => {
        calmMs = await compare(name, () => Promise.all([others.call(name), wait()]));
      },
    );
  }
  const crowdOf = (path: string) => startCrowd({ membersPath: path, ports: [port], watches: true });
  await withOthers(crowdOf(`${membersPath}.large`), (crowd) =>
    compare('largePool', async () => {
      const [devices, startedMs] = [
        LARGE_POOL.people * LARGE_POOL.devicesPerPerson,
        performance.now(),
      ];
      await arrive(crowd, devices);
      await crowd.call('untilAllSee', `${devices}`);
      sample['largePoolSeconds'] = (performance.now() - startedMs) / 1000;
    }),
  );
  await withOthers(crowdOf(membersPath), async (crowd) => {
    calmMs = await compare('return', async () => {
      const { seconds: returnSeconds, retries } = await arrive(crowd, RETURNING);
      Object.assign(sample, { returnSeconds, retries });
    });
    const sockets = socketsThatFit();
    await arrive(crowd, sockets - RETURNING);
    await crowd.call('untilAllSee', `${DEVICES_PER_POOL}`);
    await compare('full', () => sleep(HEARTBEAT_ROUND_MS), calmMs);
    Object.assign(sample, { sockets, fullMiB: processResidentKib(pid) / 1024 });
  });
  return { ...sample, 'p99Ms.calm': calmMs };
}

/** Rejects if the process of the other clients has ended meanwhile. */
async function withOthers(
  starting: Promise<Child>,
  use: (others: Child) => Promise<unknown>,
): Promise<void> {
  const others = await starting;
  try {
    await others.call('ready');
    // On Linux each thread has a priority of its own.
    for (const thread of readdirSync(`/proc/${others.pid}/task`))
      setPriority(Number(thread), constants.priority.PRIORITY_LOW);
    await use(others);
    await others.call('ready');
  } finally {
    await others.stop();
  }
}
