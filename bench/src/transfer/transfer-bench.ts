/*
 * Measures file transfers between two devices with the engine, and compares them to a plain data channel between the same
 * platforms, and to a TLS socket between two Node processes. Each endpoint has its own process or browser.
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

export const transferBench: Bench = {
  name: 'transfer',
  summary: 'files from device to device, compared to plain data channels and a TLS socket',
  async missingRequirement() {
    if (process.platform !== 'linux') return 'CPU time is read from /proc, which only Linux has';
    return missingBrowser();
  },
  async contestants() {
    const { messageBytes, highBytes, lowBytes } = CHANNEL_SETTINGS;
    const channel = `messages of ${messageBytes} bytes, ${lowBytes} to ${highBytes} buffered`;
    return [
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
        PAIRS.filter(({ name }) => name === 'agentAgent'),
      ),
    ];
  },
  ratios: [
    ...PAIRS.map(({ name }) => ({ key: name, figure: `mibPerSecond.${name}`, peer: 'bare' })),
    ...PAIRS.map(({ name }) => `cpuPerGib.${name}`).map((figure) => ({
      key: figure,
      figure,
      peer: 'bare',
    })),
    { key: 'tls.agentAgent', figure: 'mibPerSecond.agentAgent', peer: 'tls' },
  ],
};

function contestant(
  key: string,
  description: string,
  open: (pair: Pair, bytes: number) => Promise<Transfer>,
  pairs = PAIRS,
): Contestant {
  return {
    key,
    description,
    async measure(seconds) {
      const bytes = seconds * MIB_PER_SECOND * MIB;
      const sample: Record<string, number> = {};
      for (const pair of pairs) {
        try {
          const { mibPerSecond, cpuPerGib } = await measureTransfer(await open(pair, bytes), bytes);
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
