import { availableParallelism } from 'node:os';
import { defineConfig } from '@playwright/test';
import { LONGEST_JOURNEYS } from '../tools/longest.ts';
import type { WorkerOptions } from './kit/journey.ts';
import { WAIT_MAX_MS } from './kit/waiting.ts';

const isCi = process.env['CI'] !== undefined;
const CI_TIER = {
  name: 'ci',
  grep: /@ci\b/,
  timeout: 15 * 60_000,
  use: { usesHeadlessShell: true },
};
const longest = LONGEST_JOURNEYS.map((name) => `${name}.ts`);

export default defineConfig<object, WorkerOptions>({
  testDir: 'journeys',
  testMatch: '*.ts',
  outputDir: 'test-results',
  // Node strips the types itself, so journeys load the product as its users do.
  build: { external: ['**/*'] },
  // A journey mostly waits for one process at a time, and uses less than a core.
  workers: Math.min(availableParallelism() + 1, 8),
  // Several faults of the product have shown only as a journey that failed now and then.
  retries: 0,
  forbidOnly: isCi,
  reportSlowTests: null,
  reporter: [
    ['list', { printFailuresInline: true }],
    ['json', { outputFile: 'test-results/report.json' }],
  ],
  use: {
    actionTimeout: WAIT_MAX_MS,
    navigationTimeout: WAIT_MAX_MS,
    screenshot: 'only-on-failure',
    // Snapshots of the page at each action take a fifth of the processor time, and a film takes more.
    trace: { mode: 'retain-on-failure', screenshots: false, snapshots: !isCi },
  },
  projects: [
    // Playwright keeps the order of projects, but sorts the files of each by name.
    ...longest.map((testMatch) => ({ ...CI_TIER, testMatch })),
    { ...CI_TIER, testIgnore: longest },
    // Some of these measure, and some use the machine's Docker or fixed ports.
    { name: 'nightly', grep: /@nightly\b/, timeout: 120 * 60_000, workers: 1 },
  ],
});
