// Measures `rockpool/room` between two browsers, beside PeerJS, Trystero and a bare data channel.
import { gzipSync } from 'node:zlib';
import type { Bench, Contestant } from '../harness/bench.ts';
import { missingBrowser } from '../transfer/measured-browser.ts';
import { missingForNetworks } from '../transfer/two-networks.ts';
import type { Library } from './libraries.ts';
import { openBrowsers, startServers } from './stage.ts';

const MIB = 2 ** 20;
const DELAY_MS = 50;
const LARGE = { count: 1, bytes: 16 * MIB };
const SMALL = { count: 2000, bytes: 100 };
const DESCRIPTIONS: Readonly<Record<Library, string>> = {
  ours: 'rockpool/room with a stored pass, and one node',
  peerjs: 'PeerJS 1.5.5 with chosen ids and a reliable connection, and its server 1.0.2',
  trystero: 'Trystero 0.26.0 with the relay of its README',
  bare: 'one data channel',
};
const LIBRARIES = ['peerjs', 'trystero'];

let running = new AsyncDisposableStack();

export const roomBench: Bench = {
  name: 'room',
  summary: 'the first message and 16 MiB with rockpool/room, beside PeerJS and Trystero',
  defaultRounds: 7,
  missingRequirement: async () => (await missingForNetworks()) ?? missingBrowser(),
  async contestants() {
    running = new AsyncDisposableStack();
    // Vite is slow to load, and the other benches do not need it.
    const { bundleRoom } = await import('../../../clients/web/plugins/room-module.ts');
    const module = await bundleRoom([]);
    const servers = await startServers(running, module);
    const far = await openBrowsers(running, servers, DELAY_MS);
    const near = await openBrowsers(running, servers, 0);
    const contestants = (Object.keys(DESCRIPTIONS) as Library[]).map(
      (key): Contestant => ({
        key,
        description: DESCRIPTIONS[key],
        async measure() {
          if (key === 'bare') return {};
          await using pair = await far(key);
          const size = key === 'ours' && { gzipKb: gzipSync(module).length / 1000 };
          return { firstMessageMs: pair.firstMessageMs, ...size };
        },
        async measureLast() {
          await using pair = await near(key);
          return {
            mibPerSecond: LARGE.bytes / MIB / (await pair.transfer(LARGE)),
            'smallPerSecond.awaited': SMALL.count / (await pair.transfer(SMALL)),
            'smallPerSecond.burst':
              SMALL.count / (await pair.transfer({ ...SMALL, isBurst: true })),
          };
        },
      }),
    );
    // The first connection of a browser is slower, whichever library makes it.
    for (const meet of [far, near]) await (await meet('bare'))[Symbol.asyncDispose]();
    return contestants;
  },
  cleanUp: () => running.disposeAsync(),
  ratios: [
    { key: 'firstMessage', figure: 'firstMessageMs', peer: { lowestOf: LIBRARIES } },
    { key: 'throughput', figure: 'mibPerSecond', peer: { highestOf: LIBRARIES } },
    { key: 'toChannel', figure: 'mibPerSecond', peer: 'bare' },
  ],
};
