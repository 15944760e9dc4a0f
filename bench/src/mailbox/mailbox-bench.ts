// Measures delivery through a real mailbox: how soon texts are safe and shown, how fast files come, and what a sender pays.
import type { Bench } from '../harness/bench.ts';
import { missingBrowser } from '../transfer/measured-browser.ts';
import { mailboxDownloads, plainDownloads } from './downloads.ts';
import { handOverTimes } from './hand-over.ts';
import { pageTimes } from './page-times.ts';
import { timesOnMachines } from './replication.ts';
import { senderCost } from './sender-cost.ts';

export const mailboxBench: Bench = {
  name: 'mailbox',
  summary: 'texts and files go through the mailbox, at a round trip of 100 ms',
  missingRequirement: missingBrowser,
  async contestants() {
    return [
      {
        key: 'ours',
        description: 'a node and its mailbox, with Chromium for texts and the engine for files',
        measure: async (seconds) => ({
          ...(await pageTimes()),
          ...(await handOverTimes()),
          ...(await mailboxDownloads(seconds)),
          ...(await senderCost(5)),
          ...(await senderCost(500)),
        }),
      },
      {
        key: 'https',
        description: "one GET with Node's https, to a file",
        measure: plainDownloads,
      },
      {
        key: 'oneMachine',
        description: 'a node and its mailbox, for a text from Chromium',
        measure: () => timesOnMachines(1),
      },
      {
        key: 'threeMachines',
        description: 'the same with three nodes, an active mailbox and two standbys',
        measure: () => timesOnMachines(3),
      },
    ];
  },
  defaultRounds: 1,
  ratios: [
    { key: 'download', figure: 'downloadMiBPerSecond', peer: 'https' },
    { key: 'replicatedLeave', figure: 'depositMs', of: 'threeMachines', peer: 'oneMachine' },
  ],
};
