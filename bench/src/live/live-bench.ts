// Broadcasts in simulated pools, in real browsers and between real agents, and drawing on a full whiteboard.
import { setTimeout } from 'node:timers/promises';
import { broadcastWithChurn } from '@rockpool/client-core/testing';
import {
  broadcastCounter,
  crashRelay,
  gatherAudience,
  openBrowser,
  Person,
  RunningCluster,
} from '@rockpool/e2e';
import type { Bench, Sample } from '../harness/bench.ts';
import { startAgent } from '../transfer/agent-member.ts';
import { cpuSpent } from '../transfer/cpu-by-process.ts';
import { missingBrowser } from '../transfer/measured-browser.ts';
import { missingForNetworks } from '../transfer/two-networks.ts';
import { measureDrawing } from './draw.ts';
import { measureLossy } from './lossy.ts';

const AUDIENCES = [3, 8, 64, 200];
const DEPARTURES = 9;
const PAGES = 8;
/** Three get the broadcast from the source, and one of those forwards it to the fourth. */
const AGENTS = 4;
const BITS_PER_SECOND = 1_000_000;
const SETTLE_MS = 3_000;

export const liveBench: Bench = {
  name: 'live',
  summary:
    'copies, delay, repair, CPU and lossy paths of a broadcast, and drawing among 10,000 shapes',
  defaultRounds: 1,
  missingRequirement: async () => (await missingForNetworks()) ?? missingBrowser(),
  contestants: async () => [
    {
      key: 'ours',
      description: 'a simulation, pages in Chromium, and agents',
      measure: async (seconds) => ({
        ...(await simulated()),
        ...(await inBrowsers()),
        ...(await forwardingCpu(4 * seconds)),
        ...(await measureLossy(15 * seconds)),
        ...(await measureDrawing()),
      }),
    },
  ],
  failure: (ours) =>
    AUDIENCES.every((size) => (ours[`sourceStreams.${size}`]?.median ?? 0) <= 3)
      ? undefined
      : 'the source must upload at most three copies',
  ratios: [],
};

async function simulated(): Promise<Sample> {
  const figures: Record<string, number> = {};
  for (const listeners of AUDIENCES) {
    const options = { seed: 1, listeners, others: DEPARTURES, departures: DEPARTURES };
    const { sourceStreams, delayMs, repairsMs, behind } = await broadcastWithChurn(options);
    if (behind > 0) throw new Error(`${behind} of ${listeners} listeners get nothing`);
    figures[`sourceStreams.${listeners}`] = sourceStreams;
    figures[`simulatedDelayMs.${listeners}`] = delayMs;
    figures[`simulatedRepairMs.${listeners}`] = Math.max(...repairsMs);
  }
  return figures;
}

async function inBrowsers(): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const cluster = running.adopt(await RunningCluster.start({ nodes: 1, mailbox: false }), (it) =>
    it.discard(),
  );
  const browser = running.adopt(await openBrowser(), (it) => it.close());
  const arrive = (name: string) => Person.arrive(browser, name);
  const { source, others } = await gatherAudience(await cluster.firstAdminLink(), PAGES, arrive);
  const viewers = await broadcastCounter(source, others);
  const seen = await Promise.all(viewers.map(({ reader }) => reader.after(Date.now(), 25)));
  const { gapMs } = await crashRelay(viewers);
  return { delayMs: Math.max(...seen.map(({ delayMs }) => delayMs)), repairMs: gapMs };
}

/** In percent of one core. Agents decode nothing, so this is the cost of receiving and of passing on. */
async function forwardingCpu(seconds: number): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const cluster = running.adopt(await RunningCluster.start({ nodes: 1, mailbox: false }), (it) =>
    it.discard(),
  );
  const start = async (link: string) => running.adopt(await startAgent(link), (it) => it.stop());
  const source = await start(await cluster.firstAdminLink());
  const listeners = [await start(await source.createPool())];
  while (listeners.length < AGENTS) listeners.push(await start(await source.invite()));
  await source.broadcast(BITS_PER_SECOND);
  for (const listener of listeners) await listener.listen();
  await setTimeout(SETTLE_MS);
  const measured = await Promise.all(
    listeners.map(async (listener) => {
      const [before, bytesBefore] = [await listener.cpu(), await listener.relayedBytes()];
      await setTimeout(seconds * 1000);
      const percent = (100 * cpuSpent(before, await listener.cpu())) / seconds;
      return { percent, forwards: (await listener.relayedBytes()) > bytesBefore };
    }),
  );
  const [relay, leaf] = [true, false].map((it) => measured.find(({ forwards }) => forwards === it));
  if (relay === undefined || leaf === undefined) throw new Error('no agent has forwarded');
  return { listenCpuPercent: leaf.percent, forwardCpuPercent: relay.percent };
}
