/*
 * Measures file transfers between two devices with the engine, and compares them to a plain data channel between the same
 * platforms, and to a TLS socket between two Node processes. Each endpoint has its own process or browser.
 * The endpoints run through all rounds, because the first transfer after a start is slower, by an amount that varies.
 */

import { getLibraryVersion } from 'node-datachannel';
import type { Bench, Contestant } from '../harness/bench.ts';
import { startAgent } from './agent-member.ts';
import { startBrowser } from './browser-member.ts';
import { CHANNEL_SETTINGS } from './channel-settings.ts';
import { engineTransfer } from './engine-transfer.ts';
import { missingBrowser } from './measured-browser.ts';
import { plainAgent, plainBrowser, plainTransfer } from './plain-transfer.ts';
import { tlsTransfer } from './tls-transfer.ts';
import { measureTransfer, type Transfer } from './transfer.ts';

const MIB = 2 ** 20;
/** Converts --seconds to the size of the file, with about the speed of a data channel. */
const MIB_PER_SECOND = 16;
const EXIT_LISTENERS_MAX = 32;

const AGENT = { start: (link: string) => startAgent(link), bare: plainAgent };
const BROWSER = { start: startBrowser, bare: plainBrowser };

interface Pair {
  /** The name in the figures. */
  readonly name: string;
  readonly from: typeof BROWSER;
  readonly to: typeof BROWSER;
}

const PAIRS: readonly Pair[] = [
  { name: 'browserBrowser', from: BROWSER, to: BROWSER },
  { name: 'agentAgent', from: AGENT, to: AGENT },
  { name: 'agentBrowser', from: AGENT, to: BROWSER },
  { name: 'browserAgent', from: BROWSER, to: AGENT },
];

let pairs = PAIRS;
let running = new AsyncDisposableStack();

export const transferBench: Bench = {
  name: 'transfer',
  summary: 'files from device to device, compared to plain data channels and a TLS socket',
  async missingRequirement() {
    if (process.platform !== 'linux') return 'CPU time is read from /proc, which only Linux has';
    return missingBrowser();
  },
  async contestants(_, { parts } = { seed: 1 }) {
    const names = PAIRS.map(({ name }) => name);
    const chosen = parts?.split(',') ?? names;
    if (!chosen.every((it) => names.includes(it)))
      throw new Error(`--parts takes ${names.join(', ')}`);
    pairs = PAIRS.filter(({ name }) => chosen.includes(name));
    running = new AsyncDisposableStack();
    // Each cluster and child process listens for the exit, and all of them run at once.
    process.setMaxListeners(EXIT_LISTENERS_MAX);
    const { messageBytes, highBytes, lowBytes } = CHANNEL_SETTINGS;
    const channel = `messages of ${messageBytes} bytes, ${lowBytes} to ${highBytes} buffered`;
    const all = [
      contestant('ours', 'the engine in the web client and in agents, one node', (pair, bytes) =>
        engineTransfer([pair.from.start, pair.to.start], bytes),
      ),
      contestant(
        'bare',
        `a data channel of Chromium or node-datachannel (libdatachannel ${getLibraryVersion()}), ${channel}`,
        (pair, bytes) => plainTransfer([pair.from.bare, pair.to.bare], bytes),
      ),
      contestant(
        'tls',
        `TLS 1.3 of Node ${process.versions.node}`,
        (_pair, bytes) => tlsTransfer(bytes),
        agentPairs(),
      ),
    ];
    return all.filter(({ key }) => key !== 'tls' || agentPairs().length > 0);
  },
  cleanUp: () => running.disposeAsync(),
  defaultRounds: 7,
  get ratios() {
    const speed = (key: string, { name }: Pair, peer: string) => ({
      key,
      figure: `mibPerSecond.${name}`,
      peer,
    });
    return [
      ...pairs.map((pair) => speed(pair.name, pair, 'bare')),
      ...pairs
        .map(({ name }) => `cpuPerGib.${name}`)
        .map((figure) => ({ key: figure, figure, peer: 'bare' })),
      ...agentPairs().map((pair) => speed(`tls.${pair.name}`, pair, 'tls')),
    ];
  },
};

function agentPairs(): readonly Pair[] {
  return pairs.filter(({ from, to }) => from === AGENT && to === AGENT);
}

function contestant(
  key: string,
  description: string,
  open: (pair: Pair, bytes: number) => Promise<Transfer>,
  measured = pairs,
): Contestant {
  const transfers = new Map<Pair, Transfer>();
  const warmedUp = async (pair: Pair, bytes: number) => {
    const transfer = running.adopt(await open(pair, bytes), (it) => it.stop());
    transfers.set(pair, transfer);
    await measureTransfer(transfer, bytes);
    return transfer;
  };
  return {
    key,
    description,
    async measure(seconds) {
      const bytes = seconds * MIB_PER_SECOND * MIB;
      const sample: Record<string, number> = {};
      for (const pair of measured) {
        try {
          const transfer = transfers.get(pair) ?? (await warmedUp(pair, bytes));
          const { mibPerSecond, cpuPerGib } = await measureTransfer(transfer, bytes);
          sample[`mibPerSecond.${pair.name}`] = mibPerSecond;
          sample[`cpuPerGib.${pair.name}`] = cpuPerGib;
        } catch (cause) {
          throw new Error(`${key} ${pair.name}: ${cause}`, { cause });
        }
      }
      return sample;
    },
  };
}
