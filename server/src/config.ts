// Reads a node's configuration from the environment and an optional JSON file. All problems are reported together. An
// unknown name that starts with ROCKPOOL_ is a problem too: otherwise a misspelt setting would silently keep its
// default.

import { join } from 'node:path';
import { type Environment, INSTALLATION } from '@rockpool/cli';
import type { Place } from '@rockpool/cluster';
import { readWebhook } from './alerts/webhook-setting.ts';
import { parseAppOrigins, readAppOrigins } from './app-origins.ts';
import { VARIABLES, type VariableName } from './config-variables.ts';
import { type FormingConfig, readFormingSettings } from './forming-settings.ts';
import { readHostName } from './host-name.ts';
import {
  type InstallersLocation,
  installersOfCompose,
  parseInstallers,
} from './installers-setting.ts';
import { readPushSettings } from './push-services.ts';
import {
  type LogFormat,
  type LogLevel,
  Problem,
  parseAddress,
  parseAddresses,
  parseAnnouncedAddress,
  parseBackupKey,
  parseDataDir,
  parseFormerHosts,
  parseLogFormat,
  parseLogLevel,
  parseMegabytes,
  parseOptionalPath,
  parseOrigin,
  parsePath,
  parsePeers,
  parsePhoneOrigin,
  parsePlaceName,
  parsePort,
  parseProxies,
  parseStunUrls,
  parseYesNo,
  withoutPassword,
} from './setting-values.ts';
import { gatherSettings, readSettingsFile } from './settings.ts';
import { readComposeServices } from './turn/compose-services.ts';
import type { TurnConfig } from './turn/relay-access.ts';
import { type OwnRelay, readRelays } from './turn/turn-settings.ts';

export interface ListenAddress {
  readonly address: string;
  readonly port: number;
}

export interface Config {
  /** The origin (scheme://host[:port]) at which people open Rockpool, as browsers send it in the Origin header. */
  readonly publicOrigin: string;
  /** The public origin, followed by the origins of former host names, which are still served. */
  readonly origins: readonly string[];
  /** An origin with an IP address. Its pages may open sockets, but cannot use passkeys. */
  readonly phoneOrigin: string | undefined;
  /** The allowed origins of apps. Pages from these origins may enter app rooms, and do nothing else. */
  readonly appOrigins?: readonly string[];
  /** If set, the web client hides the option to create an account with a paper key and no passkey. */
  readonly hidesPaperOffer?: true;
  /** The relying party id of passkeys is the first host name that the cluster had. */
  readonly rpId: string;
  readonly dataDir: string;
  /** If less than `freeBytesMin` is free, changes are refused. */
  readonly disk: { readonly freeBytesMin: number; readonly ballastBytes: number };
  readonly backup: {
    /** The folder for daily backups, or undefined if this node makes no backups. */
    readonly directory: string | undefined;
    /** If the key is undefined, the node uses the backup key of other nodes. NO_BACKUP_KEY turns encryption off. */
    readonly publicKey: string | undefined;
  };
  readonly http: ListenAddress;
  readonly peer: ListenAddress & {
    /** The HOST:PORT at which the other nodes should reach this node, or empty if the address has not changed. */
    readonly announced: string;
  };
  /** Maps node names to host:port, for nodes whose address differs from the address in the cluster's membership. */
  readonly peers: ReadonlyMap<string, string>;
  /** The machine and zone of this node, as far as they are configured. */
  readonly place?: Place;
  readonly forming: FormingConfig;
  readonly stun: {
    readonly addresses: readonly string[];
    readonly port: number;
    /** Without an alternate port, the server does not support NAT behaviour discovery (RFC 5780). */
    readonly alternatePort: number | undefined;
    readonly tcp: boolean;
    readonly sharePort: boolean;
    /** If true, datagrams are received and sent in batches where the system supports that. */
    readonly batched: boolean;
  };
  /** The STUN servers for clients, as stun:host:port. */
  readonly stunUrls: readonly string[];
  /** The TURN servers and their credentials, which are sent only to members. */
  readonly turn: TurnConfig;
  /** The relay that `rockpool init` configures; undefined if the operator wants none. */
  readonly relay: OwnRelay | undefined;
  readonly push: {
    /** The origins of the allowed push services; empty if this node sends no pushes. */
    readonly services: readonly string[];
    /** The address at which push services can contact the operator; undefined selects the default. */
    readonly contact?: string | undefined;
    /** The origin of the `rockpool notify` service that sends the pushes; undefined if this node sends them itself. */
    readonly notifyService: string | undefined;
  };
  /** This URL is a secret. */
  readonly alertWebhook?: string;
  readonly metrics: ListenAddress;
  readonly trustedProxies: readonly string[];
  readonly webDir: string;
  /** By default the node serves the installers that came with this installation. */
  readonly installers?: InstallersLocation;
  readonly logLevel: LogLevel;
  readonly logFormat: LogFormat;
}

export type ConfigResult =
  | { readonly ok: true; readonly config: Config }
  | { readonly ok: false; readonly problems: readonly string[] };

const VALUE_CHARACTERS_MAX = 100;

const MISSING = /^\w+ is missing:/;

/** Reads the file that ROCKPOOL_CONFIG names, then validates file and environment together. */
export function loadConfig(env: Environment): ConfigResult {
  const file = readSettingsFile(env);
  if (file.ok) return readConfig(env, file.content);
  const others = readConfig(env, {});
  // Settings that seem to be missing may be in the unreadable file.
  const problems = others.ok ? [] : others.problems.filter((each) => !MISSING.test(each));
  return { ok: false, problems: [file.problem, ...problems] };
}

/** `file` is the parsed content of the JSON file. */
export function readConfig(env: Environment, file: unknown): ConfigResult {
  const settings = gatherSettings(env, file);
  const problems = [...settings.problems];
  const values = new Map([...settings.given].map(([name, { value }]) => [name, value]));
  const read = readerOf(values, problems);
  const publicOrigin = readOrigin(values, problems);
  const formerHosts =
    read('ROCKPOOL_FORMER_HOSTS', (text) => parseFormerHosts(text, publicOrigin)) ?? [];
  const phoneOrigin = read('ROCKPOOL_PHONE_ORIGIN', parsePhoneOrigin);
  const apps = readAppOrigins(read('ROCKPOOL_APP_ORIGINS', parseAppOrigins), env);
  const dataDir = read('ROCKPOOL_DATA', parseDataDir);
  const diskFreeMin = read('ROCKPOOL_DISK_FREE_MIN', parseMegabytes);
  const diskBallast = read('ROCKPOOL_DISK_BALLAST', parseMegabytes);
  const backupDir = read('ROCKPOOL_BACKUP_DIR', parseOptionalPath);
  const backupKey = read('ROCKPOOL_BACKUP_KEY', parseBackupKey);
  const httpAddress = read('ROCKPOOL_HTTP_ADDRESS', parseAddress);
  const httpPort = read('ROCKPOOL_HTTP_PORT', parsePort);
  const peerAddress = read('ROCKPOOL_PEER_ADDRESS', parseAddress);
  const peerPort = read('ROCKPOOL_PEER_PORT', parsePort);
  const announced = read('ROCKPOOL_PEER_ANNOUNCE', parseAnnouncedAddress);
  const peers = read('ROCKPOOL_PEERS', parsePeers);
  const machine = read('ROCKPOOL_MACHINE', parsePlaceName);
  const zone = read('ROCKPOOL_ZONE', parsePlaceName);
  const forming = readFormingSettings(read, { env, announced, peerPort }, problems);
  const stun = readStun(read);
  const stunUrls = read('ROCKPOOL_STUN_URLS', parseStunUrls);
  const { hostname } = new URL(publicOrigin);
  const services = readComposeServices(env, problems);
  const relays = readRelays({ host: hostname, ...services.relay }, values, read, problems);
  const push = readPushSettings(read);
  const alerts = readWebhook(values.get('ROCKPOOL_ALERT_WEBHOOK'), env, problems);
  const metricsAddress = read('ROCKPOOL_METRICS_ADDRESS', parseAddress);
  const metricsPort = read('ROCKPOOL_METRICS_PORT', parsePort);
  const trustedProxies = read('ROCKPOOL_TRUSTED_PROXIES', parseProxies);
  const logLevel = read('ROCKPOOL_LOG_LEVEL', parseLogLevel);
  const logFormat = read('ROCKPOOL_LOG_FORMAT', parseLogFormat);
  const webDir = read('ROCKPOOL_WEB_DIR', parseWebDir);
  const installers = read('ROCKPOOL_INSTALLERS', parseInstallers) ?? installersOfCompose(env);
  // The compose file of 0.5.0 passes this setting as PAPER_OFFER, which must keep working.
  const offersPaper = read('ROCKPOOL_PAPER_OFFER', parseYesNo) && env['PAPER_OFFER'] !== 'no';
  if (problems.length > 0) return { ok: false, problems };
  const ownStunUrls = stun.port === 0 ? [] : [`stun:${hostname}:${stun.port}`];
  return {
    ok: true,
    config: {
      publicOrigin,
      origins: [...new Set([publicOrigin, ...formerHosts.map((host) => `https://${host}`)])],
      phoneOrigin,
      ...apps,
      ...(!offersPaper && { hidesPaperOffer: true }),
      rpId: formerHosts[0] ?? hostname,
      dataDir: dataDir ?? '',
      disk: { freeBytesMin: diskFreeMin ?? 0, ballastBytes: diskBallast ?? 0 },
      backup: { directory: backupDir, publicKey: backupKey },
      http: { address: httpAddress ?? '', port: httpPort ?? 0 },
      peer: { address: peerAddress ?? '', port: peerPort ?? 0, announced: announced ?? '' },
      peers: peers ?? new Map(),
      place: { ...(machine && { machine }), ...(zone && { zone }) },
      forming,
      stun,
      stunUrls: stunUrls?.length ? services.stunUrls(stunUrls) : ownStunUrls,
      ...relays,
      push,
      ...alerts,
      metrics: { address: metricsAddress ?? '', port: metricsPort ?? 0 },
      trustedProxies: trustedProxies ?? [],
      webDir: webDir ?? '',
      // A mistake in .env must not stop the nodes, so an invalid value is ignored. The `settings` service reports it.
      ...(installers && !(installers instanceof Problem) && { installers }),
      logLevel: logLevel ?? 'info',
      logFormat: logFormat ?? 'json',
    },
  };
}

/** Returns the origins whose pages may open sockets. */
export function pageOrigins({
  origins,
  phoneOrigin,
}: Pick<Config, 'origins' | 'phoneOrigin'>): readonly string[] {
  return phoneOrigin === undefined ? origins : [...origins, phoneOrigin];
}

/** Returns a function that parses one setting, and adds to `problems` if the setting is invalid. */
function readerOf(values: ReadonlyMap<VariableName, string>, problems: string[]) {
  return <T>(name: VariableName, parse: (text: string) => T | Problem): T | undefined => {
    const text = values.get(name) ?? VARIABLES[name].initial;
    const parsed = parse(text);
    if (!(parsed instanceof Problem)) return parsed;
    problems.push(refusal(name, text, parsed));
    return undefined;
  };
}

function readStun(read: ReturnType<typeof readerOf>): Config['stun'] {
  return {
    addresses: read('ROCKPOOL_STUN_ADDRESS', parseAddresses) ?? [],
    port: read('ROCKPOOL_STUN_PORT', parsePort) ?? 0,
    alternatePort: read('ROCKPOOL_STUN_ALTERNATE_PORT', parseOptionalPort),
    tcp: read('ROCKPOOL_STUN_TCP', parseYesNo) ?? false,
    sharePort: read('ROCKPOOL_STUN_SHARE_PORT', parseYesNo) ?? false,
    batched: read('ROCKPOOL_STUN_BATCHED', parseYesNo) ?? true,
  };
}

function parseOptionalPort(text: string): number | undefined | Problem {
  return text === '' ? undefined : parsePort(text);
}

function refusal(name: VariableName, text: string, { words }: Problem): string {
  return `${name} is "${withoutPassword(text).slice(0, VALUE_CHARACTERS_MAX)}" and ${words}`;
}

function readOrigin(values: ReadonlyMap<VariableName, string>, problems: string[]): string {
  const typed = values.get('ROCKPOOL_HOST');
  const host = typed === undefined ? undefined : readHostName(typed);
  const override = values.get('ROCKPOOL_PUBLIC_ORIGIN');
  if (host?.ok === false) problems.push(`ROCKPOOL_HOST is ${host.words}`);
  if (override !== undefined) {
    const origin = parseOrigin(override);
    if (!(origin instanceof Problem)) return origin;
    problems.push(refusal('ROCKPOOL_PUBLIC_ORIGIN', override, origin));
  } else if (host === undefined) {
    problems.push('ROCKPOOL_HOST is missing: the public host name, such as pool.example.org');
  }
  return `https://${host?.ok ? host.host : 'unknown'}`;
}

function parseWebDir(text: string): string | Problem {
  return text === '' ? join(INSTALLATION, 'clients', 'web', 'dist') : parsePath(text);
}
