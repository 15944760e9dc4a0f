// Runs Chromium in a network namespace. Playwright controls it through pipes, which do not need the network.
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import {
  type BrowserOptions,
  type InstalledBrowser,
  openBrowser,
  preferredBrowser,
} from './browser.ts';

export interface NamespaceBrowser {
  readonly browser: Browser;
  close(): Promise<void>;
}

/** `enter`: arguments before a command that run it in the namespace. */
export async function openBrowserIn(
  enter: readonly string[],
  options: Omit<BrowserOptions, 'browser'>,
): Promise<NamespaceBrowser> {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-browser-'));
  const browser = await openBrowser({ ...options, browser: await installedIn(enter, directory) });
  return {
    browser,
    async close() {
      await browser.close();
      await rm(directory, { recursive: true, force: true });
    },
  };
}

/** The preferred browser, started through a script that is written to `directory`. */
export async function installedIn(
  enter: readonly string[],
  directory: string,
): Promise<InstalledBrowser> {
  const installed = await preferredBrowser();
  const executablePath = join(directory, 'chromium');
  const command = [...enter, installed.executablePath].map(quoted).join(' ');
  await writeFile(executablePath, `#!/bin/sh\nexec ${command} "$@"\n`);
  await chmod(executablePath, 0o700);
  return { ...installed, executablePath };
}

function quoted(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
