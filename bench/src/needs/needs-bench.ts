// What one device needs for each feature: memory, CPU time and upload. It has a network of its own, so that its interface
// counts all that it sends to the other device.

import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { RunningCluster } from '@rockpool/e2e';
import type { Bench, Contestant, Sample } from '../harness/bench.ts';
import { processAnonymousKib } from '../harness/process-memory.ts';
import { withDirectory } from '../harness/with-directory.ts';
import { startAgent } from '../transfer/agent-member.ts';
import { startBrowser } from '../transfer/browser-member.ts';
import { cpuSpent } from '../transfer/cpu-by-process.ts';
import type { Member } from '../transfer/engine-member.ts';
import { missingBrowser } from '../transfer/measured-browser.ts';
import { writeRandomFile } from '../transfer/random-file.ts';
import { withTimeout } from '../transfer/transfer.ts';
import {
  missingForNetworks,
  RECEIVER_END,
  SENDER_END,
  twoNetworks,
} from '../transfer/two-networks.ts';

const MIB = 2 ** 20;
/** Converts --seconds to the size of the files. */
const MIB_PER_SECOND = 32;
/** Two agents first move their connection to TLS, which must not count as a cost of each minute. */
const SETTLE_MS = 10_000;
const IDLE_MS = 15_000;
const MESSAGES = 20;
const MEMORY_SAMPLE_MS = 250;
const TIMEOUT_MS = 600_000;

type Start = (link: string, enter: readonly string[]) => Promise<Member>;

export const needsBench: Bench = {
  name: 'needs',
  summary: 'memory, CPU time and upload of one device for each feature',
  defaultRounds: 1,
  missingRequirement: async () => (await missingForNetworks()) ?? missingBrowser(),
  contestants: async () => [
    contestant('ours', 'a browser, with an agent as the other device', startBrowser),
    contestant('agent', 'an agent, with another one', (link, enter) => startAgent(link, { enter })),
  ],
  ratios: [],
};

function contestant(key: string, description: string, start: Start): Contestant {
  return { key, description, measure: (seconds) => measure(start, seconds * MIB_PER_SECOND) };
}

async function measure(start: Start, mib: number): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const networks = running.use(
    await twoNetworks((spaces) => spaces.cable(...SENDER_END, ...RECEIVER_END)),
  );
  const cluster = await RunningCluster.start({ nodes: 1, mailbox: false });
  running.defer(() => cluster.discard());
  await networks.forward(cluster.origin);
  const other = await startAgent(await cluster.firstAdminLink(), { enter: networks.receiver });
  running.defer(() => other.stop());
  const device = await start(await other.createPool(), networks.sender);
  running.defer(() => device.stop());
  await device.connected();
  await delay(SETTLE_MS);
  const transfer = (feature: string, from: Member, to: Member) =>
    withDirectory(async (directory) => {
      const path = await writeRandomFile(directory, mib * MIB, `${feature}.bin`);
      const move = () => Promise.all([to.waitForCompletion(basename(path)), from.offer(path)]);
      return needsOf(device, `${feature}Gib`, mib / 1024, move);
    });
  const write = async () => {
    for (let sent = 0; sent < MESSAGES; sent++) await device.say(`message ${sent}`);
  };
  const light = Object.entries({
    ...(await needsOf(device, 'idleMinute', IDLE_MS / 60_000, () => delay(IDLE_MS))),
    ...(await needsOf(device, 'message', MESSAGES, write)),
  });
  // In a browser, most of this CPU time would go to the caret and to Playwright's scripts.
  const isTrue = ([name]: [string, number]) => start === startAgent || !name.endsWith('cpuSeconds');
  return {
    ...Object.fromEntries(light.filter(isTrue)),
    ...(await transfer('send', device, other)),
    ...(await transfer('receive', other, device)),
  };
}

/** CPU time and upload are divided by `units`; the memory is the highest of all processes together. */
async function needsOf(device: Member, name: string, units: number, use: () => Promise<unknown>) {
  const before = await device.cpu();
  const pids = [...before.keys()];
  const sentBefore = sentBytes(pids);
  let kib = 0;
  const sampling = setInterval(() => {
    kib = Math.max(kib, memoryKib(pids));
  }, MEMORY_SAMPLE_MS);
  await withTimeout(TIMEOUT_MS, use()).finally(() => clearInterval(sampling));
  return {
    [`${name}.memoryMib`]: Math.max(kib, memoryKib(pids)) / 1024,
    [`${name}.cpuSeconds`]: cpuSpent(before, await device.cpu()) / units,
    [`${name}.uploadKib`]: (sentBytes(pids) - sentBefore) / 1024 / units,
  };
}

function memoryKib(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + (unlessEnded(() => processAnonymousKib(pid)) ?? 0), 0);
}

/** After an interface's name, proc_net(5) has eight numbers about receiving, and then the bytes sent. */
function sentBytes(pids: readonly number[]): number {
  const counter = new RegExp(`${SENDER_END[1]}:(?:\\s*\\d+\\b){8}\\s+(\\d+)`);
  for (const pid of pids) {
    const bytes = counter.exec(
      unlessEnded(() => readFileSync(`/proc/${pid}/net/dev`, 'utf8')) ?? '',
    );
    if (bytes !== null) return Number(bytes[1]);
  }
  throw new Error('no process of the device is in its network');
}

/** Undefined if the read fails, because a browser may end one of its processes at any time. */
function unlessEnded<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
