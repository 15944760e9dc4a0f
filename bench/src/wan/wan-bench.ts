// Measures a transfer over a link with a long round trip and loss, and compares it to one plain data channel and to scp.
// TCP uses CUBIC, as on most systems, whatever the default of this machine is.

import { existsSync } from 'node:fs';
import { joinBySlowLink } from '@rockpool/e2e';
import type { Bench, Contestant, Sample } from '../harness/bench.ts';
import { Child } from '../harness/child.ts';
import { withDirectory } from '../harness/with-directory.ts';
import { timed } from '../share/sharing.ts';
import { SSHD, withSsh } from '../share/with-ssh.ts';
import { startAgent } from '../transfer/agent-member.ts';
import { startBrowser } from '../transfer/browser-member.ts';
import { engineTransfer } from '../transfer/engine-transfer.ts';
import { missingBrowser } from '../transfer/measured-browser.ts';
import { plainAgent, plainBrowser, plainTransfer } from '../transfer/plain-transfer.ts';
import { writeRandomFile } from '../transfer/random-file.ts';
import { measureTransfer, type Transfer } from '../transfer/transfer.ts';
import {
  ADDRESSES,
  missingForNetworks,
  RECEIVER_END,
  SENDER_END,
  type TwoNetworks,
  twoNetworks,
} from '../transfer/two-networks.ts';

const MIB = 2 ** 20;
/** In each direction. */
export const WAN_LINK = { delayMs: 50, lossPercent: 1 };
/** Convert --seconds to sizes that take a similar time. The smaller one gains more from the fast start of a connection. */
const ENGINE_MIB_PER_SECOND = 4;
const PLAIN_MIB_PER_SECOND = 1;
const MIB_PER_SECOND_MIN = 0.03;

type Open = (networks: TwoNetworks, bytes: number) => Promise<Transfer>;

const ENGINE: Readonly<Record<string, Open>> = {
  agents: engine((link, enter) => startAgent(link, { enter, isDirectOff: true })),
  browsers: engine(startBrowser),
  agentsDirect: engine((link, enter) => startAgent(link, { enter })),
};
const PLAIN: Readonly<Record<string, Open>> = {
  agents: plain(plainAgent),
  browsers: plain(plainBrowser),
};

export const wanBench: Bench = {
  name: 'wan',
  summary:
    'a file over 100 ms of round trip and 1 % of loss with CUBIC, beside a data channel and scp',
  defaultRounds: 1,
  missingRequirement: async () =>
    (await missingForNetworks()) ??
    (existsSync(SSHD) ? missingBrowser() : 'It needs: apt-get install openssh-server'),
  contestants: async () => [
    contestant(
      'ours',
      'the engine; agents without their direct connection, except in agentsDirect (TCP with CUBIC)',
      ENGINE,
      ENGINE_MIB_PER_SECOND,
    ),
    contestant('bare', 'one data channel', PLAIN, PLAIN_MIB_PER_SECOND),
    {
      key: 'scp',
      description: 'scp of a file of the same size (TCP with CUBIC)',
      measure: measureScp,
    },
  ],
  ratios: [
    { key: 'oneChannel', figure: 'mibPerSecond.agents', peer: 'bare' },
    { key: 'oneChannelBrowsers', figure: 'mibPerSecond.browsers', peer: 'bare' },
    { key: 'scp', figure: 'mibPerSecond.agentsDirect', peer: 'scp' },
  ],
};

function openLink(): Promise<TwoNetworks> {
  return twoNetworks(
    (spaces) => joinBySlowLink(spaces, SENDER_END, RECEIVER_END, WAN_LINK),
    'cubic',
  );
}

function measureScp(seconds: number): Promise<Sample> {
  return withDirectory(async (directory) => {
    await using running = new AsyncDisposableStack();
    const open = withSsh('scp', { ...running.use(await openLink()), address: ADDRESSES.receiver });
    const sharing = await open(directory, async (options) =>
      running.adopt(await Child.start(options), (child) => child.stop()),
    );
    const mib = seconds * ENGINE_MIB_PER_SECOND;
    const took = await timed(sharing, await writeRandomFile(directory, mib * MIB));
    return { 'mibPerSecond.agentsDirect': mib / took.seconds };
  });
}

function engine(start: typeof startBrowser): Open {
  return ({ sender, receiver, forward }, bytes) =>
    engineTransfer(
      [(link) => start(link, sender), (link) => start(link, receiver)],
      bytes,
      forward,
    );
}

function plain(start: typeof plainAgent): Open {
  return ({ sender, receiver }, bytes) =>
    plainTransfer([() => start(sender), () => start(receiver)], bytes);
}

function contestant(
  key: string,
  description: string,
  pairs: Readonly<Record<string, Open>>,
  mibPerSecond: number,
): Contestant {
  return {
    key,
    description,
    async measure(seconds) {
      const bytes = seconds * mibPerSecond * MIB;
      await using running = new AsyncDisposableStack();
      const transfers = new Map<string, Transfer>();
      for (const [name, open] of Object.entries(pairs)) {
        const link = await openLink();
        const transfer = await open(running.use(link), bytes);
        running.defer(() => transfer.stop());
        transfers.set(name, transfer);
      }
      // At the same time, each on its own link: they wait for the network, and hardly use the CPU.
      const rates = [...transfers].map(async ([name, transfer]) => {
        const { mibPerSecond } = await measureTransfer(transfer, bytes, MIB_PER_SECOND_MIN);
        return [`mibPerSecond.${name}`, mibPerSecond] as const;
      });
      return Object.fromEntries(await Promise.all(rates));
    },
  };
}
