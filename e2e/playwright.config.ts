import { defineConfig } from '@playwright/test';
import { WAIT_MAX_MS } from './kit/waiting.ts';

export default defineConfig({
  testDir: 'journeys',
  testMatch: '*.ts',
  outputDir: 'test-results',
  // Node strips the types itself, so journeys load the product as its users do.
  build: { external: ['**/*'] },
  // Journeys that compete for the processor fail in ways that cannot be repeated.
  workers: 1,
  // Several faults of the product have shown only as a journey that failed now and then.
  retries: 0,
  forbidOnly: process.env['CI'] !== undefined,
  reportSlowTests: null,
  reporter: [
    ['list', { printFailuresInline: true }],
    ['json', { outputFile: 'test-results/report.json' }],
  ],
  use: {
    actionTimeout: WAIT_MAX_MS,
    navigationTimeout: WAIT_MAX_MS,
    screenshot: 'only-on-failure',
    // The trace has the page before and after each action. A film as well would keep a core busy.
    trace: { mode: 'retain-on-failure', screenshots: false },
  },
  projects: [
    { name: 'ci', grep: /@ci\b/, timeout: 15 * 60_000 },
    { name: 'nightly', grep: /@nightly\b/, timeout: 120 * 60_000 },
  ],
});
