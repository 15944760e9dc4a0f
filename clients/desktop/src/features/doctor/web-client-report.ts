// `rockpool doctor URL`: compares the web client that a server delivers with this release's web client, and checks
// whether the server has a mailbox.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type CommandContext,
  INSTALLATION,
  mailboxVerdict,
  readSeconds,
  UsageError,
  VERSION,
} from '@rockpool/cli';
import { decodeKnownFields } from '@rockpool/protocol';
import { MAILBOX_PATH, mailboxInfoSchema } from '@rockpool/protocol/mailbox';
import { type AgentOptions, EXIT, showFailure } from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { failureOf } from '../../platform/failure.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { originOf } from '../../platform/settings.ts';

export interface WebClientReport {
  readonly url: string;
  /** The release that this command belongs to. */
  readonly version: string;
  readonly exact: boolean;
  /** The version that the delivered page claims to be. */
  readonly claimed: string | undefined;
  /**
   * `different` lists this release's files whose content differs on the server, and `missing` lists those that the
   * server lacks.
   */
  readonly different: readonly string[];
  readonly missing: readonly string[];
  /** Files that the delivered page loads and this release does not have. */
  readonly added: readonly string[];
}

export interface Release {
  readonly version: string;
  /** The directory of the built web client, clients/web/dist. */
  readonly directory: string;
}

/** The delivered page is searched for the files that it loads only if it is at most this large. */
const PAGE_BYTES_MAX = 1024 * 1024;
const ADDED_MAX = 50;

/**
 * Matches the files that are not compared. The server sends compressed variants in place of the plain file to browsers
 * that accept the encoding, and hidden files belong to the build.
 */
const NOT_LOADED = /\.(br|gz)$|^\./;
const LOADED = /\b(?:src|href)\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s"'>]+))/gi;
const CLAIMED_VERSION = /<meta name="version" content="([\w.+-]{1,40})"/;

/** Rejects with AgentError if the server does not answer, and with the abort reason if `signal` aborts. */
export async function compareWebClient(
  origin: string,
  { version, directory }: Release,
  signal: AbortSignal,
): Promise<WebClientReport> {
  const files = readdirSync(directory, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile() && !NOT_LOADED.test(entry.name))
    .map((entry) => join(entry.parentPath, entry.name).slice(directory.length))
    .sort();
  const different: string[] = [];
  const missing: string[] = [];
  let page = '';
  for (const file of files) {
    const isPage = file === '/index.html';
    const wanted = readFileSync(join(directory, file));
    const bytesMax = isPage ? PAGE_BYTES_MAX : wanted.length;
    const got = await download(new URL(isPage ? '/' : file, origin), bytesMax, signal);
    if (isPage) page = got === undefined || got === 'too long' ? '' : got.toString();
    if (got === undefined) missing.push(file);
    else if (got === 'too long' || !got.equals(wanted)) different.push(file);
  }
  const added = filesLoadedBy(page, origin).filter((name) => !files.includes(name));
  return {
    url: origin,
    version,
    exact: different.length + missing.length + added.length === 0,
    claimed: CLAIMED_VERSION.exec(page)?.[1],
    different,
    missing,
    added: added.slice(0, ADDED_MAX),
  };
}

/** Returns undefined if the server does not have the file. Redirects are not followed, because a release needs none. */
async function download(
  url: URL,
  bytesMax: number,
  signal: AbortSignal,
): Promise<Buffer | 'too long' | undefined> {
  try {
    const headers = { accept: url.pathname === '/' ? 'text/html' : '*/*' };
    const response = await fetch(url, { headers, redirect: 'manual', signal });
    if (response.status >= 500 || response.status === 429) {
      throw new Error(`${url} answered with status ${response.status}.`);
    }
    if (response.status !== 200) {
      await response.body?.cancel();
      return undefined;
    }
    const chunks: Uint8Array[] = [];
    let length = 0;
    for await (const chunk of response.body ?? []) {
      length += chunk.length;
      // Leaving the loop cancels the download.
      if (length > bytesMax) return 'too long';
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  } catch (error) {
    signal.throwIfAborted();
    throw new AgentError('WEB_CLIENT_UNAVAILABLE', reasonOf(error), { cause: error });
  }
}

/** `fetch` puts the real reason for a failure in its error's `cause`. */
function reasonOf(error: unknown): string {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  return cause instanceof Error ? cause.message : String(cause);
}

/** Returns the files that a page loads, as paths if they are on this server and as full URLs otherwise. */
function filesLoadedBy(page: string, origin: string): readonly string[] {
  const names = [...page.matchAll(LOADED)].map(([, quoted, single, bare]) => {
    const name = quoted ?? single ?? bare ?? '';
    const url = URL.parse(name, origin);
    return url?.origin === origin ? url.pathname : (url?.href ?? name);
  });
  return [...new Set(names)];
}

const INFO_BYTES_MAX = 1024;
/** A mailbox that does not answer within this time counts as down, so that the rest of the report is still printed. */
const INFO_TIMEOUT_MS = 5000;

/** Checks whether the server has a working mailbox. Rejects with the abort reason if `signal` aborts. */
export async function askMailbox(origin: string, signal: AbortSignal, timeoutMs = INFO_TIMEOUT_MS) {
  const timeOver = AbortSignal.timeout(timeoutMs);
  try {
    const either = AbortSignal.any([signal, timeOver]);
    const got = await download(new URL(MAILBOX_PATH, origin), INFO_BYTES_MAX, either);
    const body = got instanceof Buffer ? got : Buffer.of();
    const info = decodeKnownFields(body, mailboxInfoSchema, INFO_BYTES_MAX);
    return mailboxVerdict(true, info.ok ? info.value : undefined);
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof AgentError || timeOver.aborted) return mailboxVerdict(false, undefined);
    throw error;
  }
}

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
    const { state, words, remedy = '' } = await askMailbox(origin, signal);
    const text = `${webClientInWords(report)}\nAt ${origin} ${words}. ${remedy}`.trimEnd();
    terminal.out(json ? jsonLine({ event: 'webClient', ...report, mailbox: state }) : text);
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
