// Starts a Chromium with its own profile, and measures the CPU time of all its processes.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { installedIn, openProfile, preferredBrowser } from '@rockpool/e2e';
import { type CpuByProcess, cpuOf } from './cpu-by-process.ts';

type Context = Awaited<ReturnType<typeof openProfile>>;

export interface MeasuredBrowser {
  readonly context: Context;
  cpu(): Promise<CpuByProcess>;
  close(): Promise<void>;
}

export function missingBrowser(): Promise<string | undefined> {
  return preferredBrowser().then(
    () => undefined,
    (error: Error) => error.message,
  );
}

/** `enter`: arguments before a command that run it in a network namespace. `kept`: a profile that outlasts the browser. */
export async function openMeasuredBrowser(
  enter: readonly string[] = [],
  kept?: string,
): Promise<MeasuredBrowser> {
  await using opening = new AsyncDisposableStack();
  const profile = kept ?? (await mkdtemp(join(tmpdir(), 'rockpool-bench-browser-')));
  if (kept === undefined)
    opening.defer(() => rm(profile, { recursive: true, force: true, maxRetries: 5 }));
  const context = await openProfile(profile, { browser: await installedIn(enter, profile) });
  opening.defer(() => context.close());
  const devTools = await context.browser()?.newBrowserCDPSession();
  if (devTools === undefined) throw new Error('the browser does not show its processes');
  const opened = opening.move();
  return {
    context,
    async cpu() {
      const { processInfo } = await devTools.send('SystemInfo.getProcessInfo');
      return cpuOf(processInfo.map(({ id }) => id));
    },
    close: () => opened.disposeAsync(),
  };
}
