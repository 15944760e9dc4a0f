// Parses the values of settings. Common variants such as "on" for "yes" are accepted; other values are refused with a description of
// what is expected.

import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { resolve } from 'node:path';
import { domainToASCII } from 'node:url';
import {
  isPlaceName,
  PLACE_NAME_LENGTH_MAX,
  parseAddress as parseHostAndPort,
} from '@rockpool/cluster';
import { isRelatedOrigin } from '@rockpool/protocol';
import { isPublicKey, NO_BACKUP_KEY } from './backup/backup-key.ts';
import { readHostName } from './host-name.ts';

/** Describes an invalid value. `words`, such as "must be yes or no", completes the message "NAME is VALUE and …". */
export class Problem {
  readonly words: string;
  constructor(words: string) {
    this.words = words;
  }
}

/** Hides passwords in URLs, and secret keys, before they are printed or logged. */
export function withoutPassword(text: string): string {
  return text.replace(/[^\s,/]*@/g, '…@').replace(/(AGE-SECRET-KEY-)\w+/gi, '$1…');
}

export const LOG_LEVELS = ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

export const LOG_FORMATS = ['json', 'text'] as const;
export type LogFormat = (typeof LOG_FORMATS)[number];

const MEGABYTE = 1_000_000;
/** Browsers need only support five related sites per passkey (WebAuthn section 5.11), which limits former hosts. */
const FORMER_HOSTS_MAX = 4;
/** This many STUN addresses fit into the hello frame. */
const STUN_URLS_MAX = 16;
/** The control socket is in the data directory, and its path may have at most 108 bytes on Linux (sun_path). */
const DATA_DIR_BYTES_MAX = 90;
const PROXY_PRESETS = ['loopback', 'linklocal', 'uniquelocal'];
const YES = ['yes', 'true', 'on', '1'];
const NO = ['no', 'false', 'off', '0'];

export function parseOrigin(text: string): string | Problem {
  const wrong = new Problem('must be an origin such as https://pool.example.org');
  if (!URL.canParse(text)) return wrong;
  const url = new URL(text);
  // Upper case, the default port and a slash at the end are accepted.
  const isOrigin = url.pathname === '/' && url.search + url.hash + url.username === '';
  if (!isOrigin || !readHostName(url.hostname).ok) return wrong;
  if (url.protocol === 'https:') return url.origin;
  const local = url.hostname === 'localhost' || url.hostname.endsWith('.localhost');
  if (url.protocol === 'http:' && local) return url.origin;
  return new Problem(
    'must be https (http works only for localhost: browsers refuse passkeys elsewhere)',
  );
}

export function parsePhoneOrigin(text: string): string | undefined | Problem {
  if (text === '') return undefined;
  const url = URL.parse(text);
  const isRight = url?.protocol === 'https:' && isIP(url.hostname) === 4 && url.origin === text;
  return isRight ? text : new Problem('must be an origin such as https://192.168.1.20:8080');
}

export function parseDataDir(text: string): string | Problem {
  const path = parsePath(text);
  if (path instanceof Problem || Buffer.byteLength(path) <= DATA_DIR_BYTES_MAX) return path;
  return new Problem(
    `must be a path of at most ${DATA_DIR_BYTES_MAX} bytes, because it contains a Unix socket`,
  );
}

/** Refuses $HOME and ~ada, which only a shell would replace, unless a file or directory really has that name. */
export function parsePath(text: string): string | Problem {
  const path = resolve(text);
  return !/^[~$]/.test(text) || existsSync(path)
    ? path
    : new Problem(
        'must be a plain path: variables such as $HOME and user names such as ~ada are not replaced',
      );
}

export function parseOptionalPath(text: string): string | undefined | Problem {
  return text === '' ? undefined : parsePath(text);
}

/** Returns undefined for an empty text. */
export function parseBackupKey(text: string): string | undefined | Problem {
  if (text === '' || text === NO_BACKUP_KEY || isPublicKey(text))
    return text.toLowerCase() || undefined;
  return new Problem(
    'must be the public key that rockpool backup --new-key prints (age1…), or none',
  );
}

export function parseAddress(text: string): string | Problem {
  return isIP(text) !== 0 || text === 'localhost'
    ? text
    : new Problem('must be an IP address such as 127.0.0.1, 0.0.0.0 or ::');
}

export function parseAddresses(text: string): readonly string[] | Problem {
  const addresses = splitList(text);
  return addresses.every((address) => isIP(address) !== 0)
    ? addresses
    : new Problem('must be IP addresses separated by commas');
}

export function parsePort(text: string): number | Problem {
  return isPort(text) ? Number(text) : new Problem('must be a port number from 0 to 65535');
}

export function isPort(text: string): boolean {
  return /^\d{1,5}$/.test(text) && Number(text) <= 65_535;
}

export function parseMegabytes(text: string): number | Problem {
  return /^\d{1,7}$/.test(text)
    ? Number(text) * MEGABYTE
    : new Problem('must be a whole number of megabytes');
}

export function parseYesNo(text: string): boolean | Problem {
  const word = text.toLowerCase();
  if (YES.includes(word)) return true;
  return NO.includes(word) ? false : new Problem('must be yes or no');
}

/** Parses the address that is announced to peers. An empty text is valid, and keeps the current address. */
export function parseAnnouncedAddress(text: string): string | Problem {
  return text === '' || parseHostAndPort(text) !== undefined
    ? text
    : new Problem('must be HOST:PORT, with a port up to 65535');
}

/** Accepts the name of a machine or zone, or an empty text. */
export function parsePlaceName(text: string): string | Problem {
  return text === '' || isPlaceName(text)
    ? text
    : new Problem(`must be at most ${PLACE_NAME_LENGTH_MAX} characters of ASCII, without spaces`);
}

export function parsePeers(text: string): ReadonlyMap<string, string> | Problem {
  const peers = new Map<string, string>();
  for (const item of splitList(text)) {
    const [name = '', address = '', ...rest] = item.split('=').map((part) => part.trim());
    if (name === '' || rest.length > 0 || parseHostAndPort(address) === undefined) {
      return new Problem('must be NAME=HOST:PORT, separated by commas, with ports up to 65535');
    }
    if (peers.has(name)) return new Problem('must be a list that names each node once');
    peers.set(name, address);
  }
  return peers;
}

/**
 * Parses the host names that the cluster had earlier. Passkeys stay bound to the first one (the RP ID), so the other
 * names and the public origin must be valid as its related origins.
 */
export function parseFormerHosts(text: string, publicOrigin: string): readonly string[] | Problem {
  const hosts: string[] = [];
  for (const read of splitList(text).map(readHostName)) {
    if (!read.ok) return new Problem(`must be host names, separated by commas (${read.words})`);
    hosts.push(read.host);
  }
  if (hosts.length > FORMER_HOSTS_MAX)
    return new Problem(`must list at most ${FORMER_HOSTS_MAX} names`);
  const [rpId] = hosts;
  if (rpId === undefined) return hosts;
  const origins = [publicOrigin, ...hosts.map((host) => `https://${host}`)];
  const wrong = origins.find((origin) => !isRelatedOrigin(origin, rpId));
  return wrong === undefined
    ? hosts
    : new Problem(
        `its passkeys cannot move to ${wrong}: use https, and a name that does not end in ${rpId}`,
      );
}

export function parseStunUrls(text: string): readonly string[] | Problem {
  // The compose file puts the public host name in here as it was typed, perhaps with umlauts.
  const urls = splitList(text).map((url) =>
    url.replace(/^stun:([^[\]:]+):/, (_, host: string) => `stun:${domainToASCII(host)}:`),
  );
  if (urls.length > STUN_URLS_MAX)
    return new Problem(`must list at most ${STUN_URLS_MAX} addresses`);
  return urls.every((url) => isPort(/^stun:[A-Za-z0-9.[\]:-]{1,255}:(\d+)$/.exec(url)?.[1] ?? ''))
    ? urls
    : new Problem('must be stun:HOST:PORT, separated by commas, with ports up to 65535');
}

export function parseProxies(text: string): readonly string[] | Problem {
  const proxies = splitList(text);
  return proxies.every(isNetwork)
    ? proxies
    : new Problem('must be addresses, networks (10.0.0.0/8), loopback, linklocal or uniquelocal');
}

function isNetwork(text: string): boolean {
  if (PROXY_PRESETS.includes(text)) return true;
  const [address = '', bits, rest] = text.split('/');
  const family = isIP(address);
  if (family === 0 || rest !== undefined) return false;
  if (bits === undefined) return true;
  // The prefix length 0 is refused, because it would trust every address, so that any client could forge its own
  // address.
  return /^[1-9]\d{0,2}$/.test(bits) && Number(bits) <= (family === 4 ? 32 : 128);
}

export function parseLogLevel(text: string): LogLevel | Problem {
  const word = text.toLowerCase();
  const meant = word === 'warning' ? 'warn' : word;
  return (
    LOG_LEVELS.find((level) => level === meant) ??
    new Problem(`must be one of ${LOG_LEVELS.join(', ')}`)
  );
}

export function parseLogFormat(text: string): LogFormat | Problem {
  const word = text.toLowerCase();
  return LOG_FORMATS.find((format) => format === word) ?? new Problem('must be json or text');
}

export function splitList(text: string): string[] {
  return text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}
