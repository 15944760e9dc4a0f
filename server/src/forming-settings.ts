// Reads the settings with which empty nodes find and join a cluster.

import { existsSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { type Environment, readShortFile } from '@rockpool/cli';
import { parseAddress } from '@rockpool/cluster';
import type { VariableName } from './config-variables.ts';
import { Problem, parsePath, splitList } from './setting-values.ts';
import { isInCompose } from './turn/compose-services.ts';

const SECRET_LENGTH_MIN = 32;
const SECRET_BYTES_MAX = 4_096;
const NODES_MAX = 64;
export const CLUSTER_SECRET_FORM = `at least ${SECRET_LENGTH_MIN} characters, as from: openssl rand -hex 32`;

export interface FormingConfig {
  /** The secret is undefined if nodes can join only with a token. */
  readonly secret: string | undefined;
  /**
   * The list has HOST:PORT of each node, or one DNS name that resolves to all nodes. If it is empty, a node without
   * data does not start, because it cannot find a cluster.
   */
  readonly nodes: readonly string[];
  readonly size: number;
}

const NO_FORMING: FormingConfig = { secret: undefined, nodes: [], size: 3 };

type Read = <T>(name: VariableName, parse: (text: string) => T | Problem) => T | undefined;

interface OtherSettings {
  readonly env: Environment;
  readonly announced: string | undefined;
  readonly peerPort: number | undefined;
}

export function readFormingSettings(
  read: Read,
  { env, announced = '', peerPort = 0 }: OtherSettings,
  problems: string[],
): FormingConfig {
  const port = parseAddress(announced)?.port ?? peerPort;
  const compose = fromCompose(env);
  const problemsBefore = problems.length;
  const secret = read('ROCKPOOL_CLUSTER_SECRET_FILE', (text) =>
    readClusterSecret(text || compose.file),
  );
  const nodes = read('ROCKPOOL_CLUSTER_NODES', (text) => parseNodes(text || compose.nodes, port));
  const size = read('ROCKPOOL_CLUSTER_SIZE', parseSize);
  if (secret === undefined && nodes?.length && problems.length === problemsBefore) {
    problems.push('ROCKPOOL_CLUSTER_SECRET_FILE is missing: ROCKPOOL_CLUSTER_NODES needs it');
  }
  return { secret, nodes: nodes ?? [], size: size ?? NO_FORMING.size };
}

export function isClusterSecret(text: string): boolean {
  return text.trim().length >= SECRET_LENGTH_MIN;
}

/** Returns true if the nodes of a compose deployment join by the cluster's secret. */
export function emptyNodesJoin(env: Environment): boolean {
  return isInCompose(env) && Boolean(env['CLUSTER_SECRET_FILE']);
}

/** The compose file of 0.5.0 passes these settings without the prefix ROCKPOOL_, which must keep working. */
function fromCompose(env: Environment): { readonly file: string; readonly nodes: string } {
  const file = (isInCompose(env) && env['CLUSTER_SECRET_FILE']) || '';
  // The file may be missing: the service `init` writes it, and `docker compose up --no-deps` skips that service.
  return existsSync(file) ? { file, nodes: env['CLUSTER_NODES'] ?? '' } : { file: '', nodes: '' };
}

export function readClusterSecret(text: string): string | undefined | Problem {
  if (text === '') return undefined;
  const path = parsePath(text);
  if (path instanceof Problem) return path;
  try {
    const secret = readShortFile(path, SECRET_BYTES_MAX).trim();
    return isClusterSecret(secret) ? secret : new Problem(`must hold ${CLUSTER_SECRET_FORM}`);
  } catch (error) {
    return new Problem(`cannot be read (${error instanceof Error ? error.message : error})`);
  }
}

/** A host without a port gets this node's own port. */
export function parseNodes(text: string, ownPort: number): readonly string[] | Problem {
  const nodes = splitList(text.toLowerCase()).map((item) => {
    if (isIPv6(item)) return `[${item}]:${ownPort}`;
    return /:\d+$/.test(item) ? item : `${item}:${ownPort}`;
  });
  const isNode = (item: string) => /^[\w.:[\]-]+$/.test(item) && parseAddress(item)?.port;
  return nodes.every(isNode) && nodes.length <= NODES_MAX
    ? [...new Set(nodes)]
    : new Problem(`must be up to ${NODES_MAX} of HOST or HOST:PORT, separated by commas`);
}

function parseSize(text: string): number | Problem {
  const size = /^\d{1,2}$/.test(text) ? Number(text) : 0;
  return size >= 1 && size <= NODES_MAX ? size : new Problem(`must be 1 to ${NODES_MAX}`);
}
