// Measures delivery through a real mailbox: how soon texts are safe and shown, how fast files come, and what a sender pays.
import type { Bench } from '../harness/bench.ts';
import { missingBrowser } from '../transfer/measured-browser.ts';
import { mailboxDownloads, plainDownloads } from './downloads.ts';
import { handOverTimes } from './hand-over.ts';
import { pageTimes } from './page-times.ts';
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
    ];
  },
  defaultRounds: 1,
  ratios: [
    { key: 'download', figure: 'downloadMiBPerSecond', peer: 'https' },
    { key: 'loopbackDownload', figure: 'loopbackMiBPerSecond', peer: 'https' },
  ],
};
