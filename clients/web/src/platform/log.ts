// Logs the failures of this page. No log line contains content or keys, so a person can safely share a report.

import { Log, type LogPort, logLine, RecentFailures, type Rockpool } from '@rockpool/client-core';

/** Writes log lines to the console, together with the original error and its stack. */
export const consoleLog: LogPort = {
  write(entry) {
    if (entry.level === 'info') console.debug(logLine(entry));
    else console.warn(logLine(entry), entry.cause ?? '');
  },
};

const pageFailures = new RecentFailures(Date.now, consoleLog);

export const log = new Log(pageFailures, 'page');

/** Returns a handler for `catch` that logs the failure as a warning and returns undefined. */
export function logged(message: string): (cause: unknown) => undefined {
  return (cause) => void log.warn(message, cause);
}

export function logUncaught(page: Pick<Window, 'addEventListener'>): void {
  page.addEventListener('error', ({ error }) => {
    // Events without an `error`, such as those from a ResizeObserver, are not failures.
    if (error) log.error('An exception was not caught.', error);
  });
  page.addEventListener('unhandledrejection', ({ reason }) =>
    log.error('A rejection was not handled.', reason),
  );
}

/**
 * The report waits only this long for the engine, because a browser allows copying to the clipboard only shortly after
 * the click.
 */
const ENGINE_WAIT_MS = 800;

/** The report is in English, like its log lines. `engine` is undefined if the page has no engine yet. */
export async function failureReport(
  page: { readonly version: string; readonly browser: string },
  engine: Pick<Rockpool, 'recentFailures'> | undefined,
): Promise<string> {
  const answer = await Promise.race([
    engine?.recentFailures().catch(logged('The engine did not name its failures.')),
    new Promise<undefined>((resolve) => setTimeout(resolve, ENGINE_WAIT_MS)),
  ]);
  const section = (lines: readonly string[]) => (lines.length === 0 ? ['none'] : lines);
  return [
    `Rockpool ${page.version}, ${page.browser}`,
    '',
    'Failures of the page:',
    ...section(pageFailures.lines()),
    '',
    'Failures of the engine:',
    ...(answer?.ok ? section(answer.value) : ['unknown: it does not answer']),
  ].join('\n');
}
