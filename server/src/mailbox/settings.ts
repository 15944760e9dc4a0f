// Reads the settings of `rockpool mailbox`. The sizes can also be set by environment variables, for cases where another
// program starts the mailbox.

import { join } from 'node:path';
import { type Environment, type OptionValues, parseSize, UsageError } from '@rockpool/cli';
import { freeBytesToResume } from '@rockpool/cluster';
import type { ListenAddress } from '../config.ts';
import { VARIABLES } from '../config-variables.ts';
import { readClusterSecret } from '../forming-settings.ts';
import {
  type LogFormat,
  type LogLevel,
  Problem,
  parseAddress,
  parseAnnouncedAddress,
  parseLogFormat,
  parseLogLevel,
  parseMegabytes,
  parsePath,
  parsePort,
  parseProxies,
  parseYesNo,
  splitList,
} from '../setting-values.ts';
import { isServiceLink, normalise } from '../settings.ts';

export interface Bucket {
  readonly endpoint: string;
  readonly bucket: string;
  /** The prefix is empty or ends with a slash. */
  readonly prefix: string;
  readonly region: string;
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string };
}

export interface BackupSettings {
  /** The backups are stored in this directory or S3 bucket. */
  readonly place: string | Bucket;
  readonly quotaBytes: number;
  readonly poolBytes: number;
  readonly accountBytes: number;
}

/** With fewer free bytes than `files`, the mailbox accepts no files. With fewer than `all`, it accepts nothing. */
export interface FreeMin {
  readonly files: number;
  readonly all: number;
}

export interface MailboxSettings {
  /** Without these settings, the mailbox keeps no pool backups. */
  readonly backup?: BackupSettings | undefined;
  /** The pool backups are also copied into this folder, which holds the daily cluster backups. */
  readonly backupDir?: string | undefined;
  readonly dataDir: string;
  readonly nodes: readonly string[];
  readonly http: ListenAddress;
  /** Port 0 turns the metrics off. */
  readonly metrics: ListenAddress;
  readonly trustedProxies: readonly string[];
  /** In a cluster of several machines, this host name resolves to all of them. */
  readonly machinesHost: string | undefined;
  /** Without this cluster secret, the nodes do not tell which backups belong to deleted accounts or deserted pools. */
  readonly secret?: string | undefined;
  /** A mailbox with standbys needs the cluster secret, and the address (HOST:PORT) at which the other mailboxes reach it. */
  readonly peer?: { readonly address: string; readonly secret: string } | undefined;
  readonly diskBytes: number;
  readonly namespaceBytes: number;
  readonly accountBytes: number;
  readonly fileBytesMax: number;
  readonly freeMin: FreeMin;
  readonly logLevel: LogLevel;
  readonly logFormat: LogFormat;
}

/**
 * Maps each option to its environment variable. These variables must not be passed to a node, because a node refuses to
 * start with an unknown variable.
 */
export const MAILBOX_VARIABLES = {
  quota: 'ROCKPOOL_MAILBOX_QUOTA',
  'pool-quota': 'ROCKPOOL_MAILBOX_POOL_QUOTA',
  'account-quota': 'ROCKPOOL_MAILBOX_ACCOUNT_QUOTA',
  'file-max': 'ROCKPOOL_MAILBOX_FILE_MAX',
  'free-min': 'ROCKPOOL_MAILBOX_FREE_MIN',
  'backup-quota': 'ROCKPOOL_MAILBOX_BACKUP_QUOTA',
  'backup-pool-quota': 'ROCKPOOL_MAILBOX_BACKUP_POOL_QUOTA',
  'backup-account-quota': 'ROCKPOOL_MAILBOX_BACKUP_ACCOUNT_QUOTA',
  'backup-store': 'ROCKPOOL_MAILBOX_BACKUP_STORE',
} as const;

/** These variables have no command-line options, because every user of a machine can read a command line. */
export const BUCKET_VARIABLES = {
  region: 'ROCKPOOL_MAILBOX_S3_REGION',
  keyId: 'ROCKPOOL_MAILBOX_S3_KEY_ID',
  secret: 'ROCKPOOL_MAILBOX_S3_SECRET',
} as const;

const DEFAULT_BYTES = { quota: 20e9, file: 1e9, free: 1e9 };
const NODES_MAX = 16;
const MEGABYTE = 1e6;
/** These variables tell `rockpool up` and the compose file whether and where to start the mailbox. */
const LAUNCH_VARIABLES = ['ROCKPOOL_MAILBOX', 'ROCKPOOL_MAILBOX_MACHINE'];

export const MAILBOX_OPTIONS = {
  data: { value: 'DIR', help: 'where it keeps its items; made if it is missing' },
  nodes: {
    value: 'URLS',
    help: 'where it reads the key of the tickets: the public origin, or those of nodes, separated by commas',
  },
  address: {
    value: 'IP',
    help: 'IP address to listen on, behind the proxy of the public origin (default: 127.0.0.1)',
    default: '127.0.0.1',
  },
  port: { value: 'PORT', help: 'port to listen on (default: 8060)', default: '8060' },
  'metrics-port': {
    value: 'PORT',
    help: 'port for Prometheus, at the same address (default: none)',
    default: '0',
  },
  'trusted-proxies': {
    value: 'LIST',
    help: 'addresses or networks of proxies whose X-Forwarded-For is used (default: loopback)',
    default: 'loopback',
  },
  machines: {
    value: 'NAME',
    help: 'with several machines: their public host name, so that the visitors whom they pass on are limited each alone',
  },
  'peer-address': {
    value: 'HOST:PORT',
    help: 'with a mailbox on each machine: where the others reach this one. One is active, and the others stand by',
  },
  'cluster-secret-file': {
    value: 'FILE',
    help: 'the secret that the nodes have. It is needed for standbys, and to erase the backups of deleted accounts',
  },
  quota: { value: 'MB', help: 'megabytes for all items (default: 20000)' },
  'pool-quota': { value: 'MB', help: 'for those of one pool (default: half of --quota)' },
  'account-quota': {
    value: 'MB',
    help: 'for those of one account (default: a quarter of --quota)',
  },
  'file-max': { value: 'MB', help: 'the largest file; 0 for no files (default: 1000)' },
  'free-min': {
    value: 'MB',
    help: 'free space below which it takes no files (default: 1000)',
  },
  'backup-quota': {
    value: 'MB',
    help: 'megabytes for the backups of all pools; 0 offers none (default: 20000)',
  },
  'backup-pool-quota': {
    value: 'MB',
    help: 'for the backup of one pool (default: half of --backup-quota)',
  },
  'backup-account-quota': {
    value: 'MB',
    help: 'for what one account puts into backups (default: a quarter of --backup-quota)',
  },
  'backup-store': {
    value: 'PLACE',
    help: 'a directory for the backups, or an S3 bucket as https://HOST/BUCKET (default: backup in --data)',
  },
} as const;

type Options = OptionValues<typeof MAILBOX_OPTIONS>;

/** Throws a UsageError if a setting is invalid. */
export function readMailboxSettings(options: Options, env: Environment): MailboxSettings {
  if (!options.data) throw new UsageError('--data must name a directory for the items');
  const address = valid('--address', parseAddress(options.address));
  const backupDir = variableIn(env, 'ROCKPOOL_BACKUP_DIR');
  return {
    backupDir: backupDir && valid('ROCKPOOL_BACKUP_DIR', parsePath(backupDir)),
    dataDir: valid('--data', parsePath(options.data)),
    nodes: readNodes(options.nodes ?? ''),
    http: { address, port: valid('--port', parsePort(options.port)) },
    metrics: { address, port: valid('--metrics-port', parsePort(options['metrics-port'])) },
    trustedProxies: valid('--trusted-proxies', parseProxies(options['trusted-proxies'])),
    machinesHost: options.machines,
    ...readSecret(options),
    ...readMailboxSizes(env, options),
    logLevel: valid(
      'ROCKPOOL_LOG_LEVEL',
      parseLogLevel(variableIn(env, 'ROCKPOOL_LOG_LEVEL') ?? 'info'),
    ),
    logFormat: valid(
      'ROCKPOOL_LOG_FORMAT',
      parseLogFormat(variableIn(env, 'ROCKPOOL_LOG_FORMAT') ?? 'json'),
    ),
  };
}

/** Returns the problems that a mailbox would report for the given environment. */
export function mailboxProblems(env: Environment): readonly string[] {
  try {
    isMailboxWanted(env);
    readMailboxSizes(env);
    return [];
  } catch (error) {
    if (error instanceof UsageError) return [error.message];
    throw error;
  }
}

/** Throws a UsageError if the value is invalid. */
export function isMailboxWanted(env: Environment): boolean {
  return valid('ROCKPOOL_MAILBOX', parseYesNo(variableIn(env, 'ROCKPOOL_MAILBOX') ?? 'no'));
}

/** An option overrides its environment variable. Throws a UsageError if a value is invalid. */
export function readMailboxSizes(env: Environment, options: Partial<Options> = {}) {
  refuseUnknownVariables(env);
  const size = (option: keyof typeof MAILBOX_VARIABLES, initial: number) => {
    const variable = MAILBOX_VARIABLES[option];
    const name = options[option] === undefined ? variable : `--${option}`;
    const text = options[option] ?? variableIn(env, variable);
    const bytes = text === undefined ? initial : valid(name, parseMailboxSize(text));
    const isNone = option === 'backup-quota' && bytes === 0;
    if (text !== undefined && bytes < MEGABYTE && option.endsWith('quota') && !isNone)
      throw new UsageError(`${name} must be at least 1 MB`);
    return bytes;
  };
  const diskBytes = size('quota', DEFAULT_BYTES.quota);
  const quotaBytes = size('backup-quota', DEFAULT_BYTES.quota);
  const backup = {
    place: readBackupLocation(env, options),
    quotaBytes,
    poolBytes: size('backup-pool-quota', quotaBytes / 2),
    accountBytes: size('backup-account-quota', quotaBytes / 4),
  };
  const files = size('free-min', DEFAULT_BYTES.free);
  return {
    backup: quotaBytes > 0 ? backup : undefined,
    diskBytes,
    namespaceBytes: size('pool-quota', diskBytes / 2),
    accountBytes: size('account-quota', diskBytes / 4),
    fileBytesMax: size('file-max', DEFAULT_BYTES.file),
    freeMin: { files, all: Math.min(files, bytesReservedForNodes(env)) },
  };
}

/**
 * A node may share the disk. The mailbox stops writing while the node still has space, so that the node can still
 * record the removal of a member who has filled the disk.
 */
function bytesReservedForNodes(env: Environment): number {
  const name = 'ROCKPOOL_DISK_FREE_MIN';
  const text = variableIn(env, name) ?? VARIABLES[name].initial;
  return freeBytesToResume({ freeBytesMin: valid(name, parseMegabytes(text)), ballastBytes: 0 });
}

function readBackupLocation(env: Environment, options: Partial<Options>): string | Bucket {
  const variable = MAILBOX_VARIABLES['backup-store'];
  const name = options['backup-store'] === undefined ? variable : '--backup-store';
  const text =
    options['backup-store'] ?? variableIn(env, variable) ?? join(options.data ?? '', 'backup');
  if (!text.includes('://')) return valid(name, parsePath(text));
  const [, endpoint = '', bucket, path = ''] =
    /^(https?:\/\/[^/@?#]+)\/([\w.-]+)((?:\/[\w.-]+)*)\/?$/.exec(text) ?? [];
  if (bucket === undefined || !URL.canParse(endpoint))
    throw new UsageError(
      `${name} must be a directory, or a URL such as https://s3.example.org/BUCKET`,
    );
  const { region, keyId, secret } = BUCKET_VARIABLES;
  const [accessKeyId, secretAccessKey] = [variableIn(env, keyId), variableIn(env, secret)];
  if (!accessKeyId || !secretAccessKey)
    throw new UsageError(`${name} is a bucket, which needs ${keyId} and ${secret}`);
  return {
    ...{ endpoint, bucket, prefix: `${path}/`.slice(1) },
    region: variableIn(env, region) ?? 'us-east-1',
    credentials: { accessKeyId, secretAccessKey },
  };
}

/** Without this check, a misspelt quota would silently get its default. */
function refuseUnknownVariables(env: Environment): void {
  const sizes: readonly string[] = Object.values({ ...MAILBOX_VARIABLES, ...BUCKET_VARIABLES });
  for (const [name, value] of Object.entries(env)) {
    if (!name.startsWith('ROCKPOOL_MAILBOX') || !value || isServiceLink(name, value, env)) continue;
    if (!sizes.includes(name) && !LAUNCH_VARIABLES.includes(name))
      throw new UsageError(
        `${name} is not a setting of the mailbox, which has ${sizes.join(', ')}`,
      );
  }
}

/** Reads a variable the way a node does. Returns undefined if the variable is empty. */
function variableIn(env: Environment, name: string): string | undefined {
  return normalise(env[name] ?? '') || undefined;
}

function parseMailboxSize(text: string): number | Problem {
  const bytes = parseSize(text) ?? parseMegabytes(text);
  return bytes instanceof Problem ? new Problem(`${bytes.words}, or a size such as 20GB`) : bytes;
}

function readSecret({ 'peer-address': text = '', 'cluster-secret-file': file = '' }: Options) {
  const secret = valid('--cluster-secret-file', readClusterSecret(file));
  if (text === '') return { secret };
  if (secret === undefined) throw new UsageError('--peer-address needs --cluster-secret-file');
  return {
    secret,
    peer: { address: valid('--peer-address', parseAnnouncedAddress(text)), secret },
  };
}

function readNodes(text: string): readonly string[] {
  const origins = splitList(text).map((item) => {
    const url = URL.parse(item);
    return url !== null && /^https?:$/.test(url.protocol) ? url.origin : '';
  });
  if (origins.length > 0 && origins.length <= NODES_MAX && !origins.includes('')) return origins;
  throw new UsageError(
    `--nodes must be 1 to ${NODES_MAX} URLs such as https://pool.example.org or http://127.0.0.1:8080`,
  );
}

function valid<T>(name: string, value: T | Problem): T {
  if (value instanceof Problem) throw new UsageError(`${name} ${value.words}`);
  return value;
}
