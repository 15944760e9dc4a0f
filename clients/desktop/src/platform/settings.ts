// Chooses the agent's data directory, and stores which server the device belongs to.

import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { type Environment, readShortFile, UsageError } from '@rockpool/cli';
import { writeWholeFile } from '@rockpool/storage/whole-file';
import { dataDirectory } from '@rockpool/system/directories';
import { AgentError } from './agent-errors.ts';

const FILE = 'agent.json';
const FILE_BYTES_MAX = 4096;
const LOOPBACK_ADDRESSES = ['127.0.0.1', '[::1]'];
const HAS_SCHEME = /^[a-z][a-z0-9+.-]*:\/\//i;
/** Matches a typo such as `https:/pool.example.org`, where URL would mistake the scheme for a host with an empty port. */
const HAS_ONE_SLASH = /^[a-z][a-z0-9+.-]*:\/[^/]/i;
const LOCAL = /^(127\.0\.0\.1|\[::1\]|([^/:]+\.)?localhost)(:|\/|$)/i;

export function dataDirectoryOf(option: string | undefined, env: Environment): string {
  const named = option ?? env['ROCKPOOL_AGENT_DATA'];
  if (named !== undefined && named !== '') return resolve(named);
  return dataDirectory('rockpool-agent', env);
}

/**
 * Returns the data directory of the account on this server. The first account has the default directory, and each
 * account on another server has a directory beside it, so that a machine can have several accounts. An explicitly named
 * directory has only one account.
 */
export async function accountDirectory(
  { data, server }: { readonly data?: string | undefined; readonly server?: string | undefined },
  env: Environment,
  hasAccount: (directory: string) => Promise<boolean> = async () => true,
): Promise<string> {
  const directory = dataDirectoryOf(data, env);
  const isNamed = (data ?? env['ROCKPOOL_AGENT_DATA'] ?? '') !== '';
  if (isNamed || server === undefined || server === '') return directory;
  const origin = originOf(server);
  const first = await savedServer(directory);
  if (first === undefined || first === origin || !(await hasAccount(directory))) return directory;
  return `${directory}-${new URL(origin).host.replace(':', '-')}`;
}

/** Returns the public origin for a server address that a person typed. Throws UsageError if the address is invalid. */
export function originOf(text: string): string {
  const scheme = LOCAL.test(text) ? 'http://' : 'https://';
  const url = parseUrl(HAS_SCHEME.test(text) ? text : scheme + text);
  if (url === null || !['http:', 'https:'].includes(url.protocol) || HAS_ONE_SLASH.test(text)) {
    throw new UsageError(`${text} is not an address like https://pool.example.org`);
  }
  // Passkeys need a host name, so a server on this computer always has the name localhost.
  if (LOOPBACK_ADDRESSES.includes(url.hostname)) url.hostname = 'localhost';
  if (url.protocol === 'http:' && !LOCAL.test(url.hostname)) {
    throw new UsageError(`${text}: http works only for localhost; use https for other servers`);
  }
  if (url.pathname !== '/' || url.search + url.hash + url.username + url.password !== '') {
    throw new UsageError(`${text}: leave out everything except ${url.origin}`);
  }
  return url.origin;
}

/** URL.parse is missing in the first releases of Node 20, in which the library runs too. */
function parseUrl(text: string): URL | null {
  return URL.canParse(text) ? new URL(text) : null;
}

/** Returns the given server, or else the saved server. Once the device has an account, the two must not differ. */
export async function chooseServer(
  directory: string,
  named: string | undefined,
  hasAccount: (directory: string) => Promise<boolean>,
): Promise<string> {
  const kept = await savedServer(directory);
  const origin = named === undefined || named === '' ? undefined : originOf(named);
  const differs = kept !== undefined && origin !== undefined && kept !== origin;
  if (differs && (await hasAccount(directory))) {
    throw new AgentError('AGENT_SERVER_OTHER', `That server is ${kept}, not ${origin}.`);
  }
  const server = origin ?? kept;
  if (server === undefined) throw new AgentError('AGENT_SERVER_MISSING');
  return server;
}

/** Saves the server for the next start. */
export async function saveServer(directory: string, server: string): Promise<void> {
  if ((await savedServer(directory)) === server) return;
  const path = join(directory, FILE);
  const settings = `${JSON.stringify({ v: 1, server })}\n`;
  // Only a device without an account can change its server. If the process ends between the two calls, the next
  // start asks for the server again.
  await rm(path, { force: true });
  await writeWholeFile(path, new TextEncoder().encode(settings));
}

/** Resolves to undefined if the agent was never started. */
export async function savedServer(directory: string): Promise<string | undefined> {
  const path = join(directory, FILE);
  let text: string;
  try {
    text = readShortFile(path, FILE_BYTES_MAX);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw new AgentError('AGENT_SETTINGS', path, { cause: error });
  }
  const server = serverInSettings(text);
  if (server !== undefined) return server;
  const isNewer = Number(/"v"\s*:\s*(\d+)/.exec(text)?.[1]) > 1;
  throw new AgentError(isNewer ? 'AGENT_STORE_VERSION' : 'AGENT_SETTINGS', path);
}

/** Returns the server in the settings, or undefined if the text is not valid. Never throws. */
export function serverInSettings(text: string): string | undefined {
  if (text.length > FILE_BYTES_MAX) return undefined;
  try {
    const settings: unknown = JSON.parse(text);
    if (typeof settings !== 'object' || settings === null) return undefined;
    const { v, server } = settings as Record<string, unknown>;
    if (v !== 1 || typeof server !== 'string' || parseUrl(server)?.origin !== server) {
      return undefined;
    }
    return originOf(server);
  } catch {
    return undefined;
  }
}
