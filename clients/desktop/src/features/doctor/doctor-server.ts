// `rockpool doctor URL`: says whether a server delivers the web client of this release.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type CommandContext, INSTALLATION, readSeconds, UsageError, VERSION } from '@rockpool/cli';
import { type AgentOptions, EXIT, showFailure } from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { failureOf } from '../../platform/failure.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { originOf } from '../../platform/settings.ts';
import { compareWebClient, type WebClientReport } from './web-client-report.ts';

const SECONDS_MAX = 120;

export async function doctorServer(
  { terminal, stopped }: CommandContext,
  address: string,
  { json = false, timeout }: AgentOptions,
): Promise<number> {
  const origin = originOf(address);
  const directory = join(INSTALLATION, 'clients', 'web', 'dist');
  if (!existsSync(join(directory, 'index.html'))) {
    throw new UsageError('There is no web client to compare with: run npm run build first.');
  }
  const seconds = timeout === undefined ? SECONDS_MAX : readSeconds(timeout);
  const interrupted = new AbortController();
  void stopped.then(() => interrupted.abort());
  const timeOver = AbortSignal.timeout(seconds * 1000);
  const signal = AbortSignal.any([interrupted.signal, timeOver]);
  try {
    const report = await compareWebClient(origin, { version: VERSION, directory }, signal);
    terminal.out(json ? jsonLine({ event: 'webClient', ...report }) : webClientInWords(report));
    return report.exact ? EXIT.done : EXIT.failed;
  } catch (error) {
    if (interrupted.signal.aborted) return EXIT.interrupted;
    const failure = failureOf(timeOver.aborted ? new AgentError('TIME_OVER') : error);
    if (failure === undefined) throw error;
    showFailure(terminal, failure, json);
    return timeOver.aborted ? EXIT.timeOver : EXIT.failed;
  }
}

export function webClientInWords(report: WebClientReport): string {
  const { url, version, exact, claimed, different, missing, added } = report;
  const release = `the web client of Rockpool ${version}`;
  if (exact) return `${url} delivers exactly ${release}.`;
  if (claimed !== undefined && claimed !== version) {
    return `${url} says that it delivers Rockpool ${claimed}, and this is ${version}. Only that version can check it.`;
  }
  const lines = (label: string, files: readonly string[]) => {
    return files.map((file) => `  ${label}  ${plainLine(file)}`);
  };
  return [
    `${url} does not deliver ${release}:`,
    ...lines('different', different),
    ...lines('missing  ', missing),
    ...lines('added    ', added),
  ].join('\n');
}
