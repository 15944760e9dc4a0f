import { defineConfig } from '@playwright/test';
import type { WorkerOptions } from './kit/journey.ts';
import { WAIT_MAX_MS } from './kit/waiting.ts';

const isCi = process.env['CI'] !== undefined;

export default defineConfig<object, WorkerOptions>({
  testDir: 'journeys',
  testMatch: '*.ts',
  outputDir: 'test-results',
  // Node strips the types itself, so journeys load the product as its users do.
  build: { external: ['**/*'] },
  // Journeys that compete for the processor fail in ways that cannot be repeated.
  workers: 1,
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
    { name: 'ci', grep: /@ci\b/, timeout: 15 * 60_000, use: { usesHeadlessShell: true } },
    { name: 'nightly', grep: /@nightly\b/, timeout: 120 * 60_000 },
  ],
});
