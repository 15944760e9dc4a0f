// Reads the settings of a machine that runs all services (ROCKPOOL_ALL_IN_ONE), and derives the settings of its node.
// `rockpool up` and the other commands on that machine read the same variables, so they agree without asking each
// other.

import { isIP, isIPv4 } from 'node:net';
import { join, resolve } from 'node:path';
import type { Environment } from '@rockpool/cli';
import { parseAddress } from '@rockpool/cluster';
import { VARIABLES } from '../../config-variables.ts';
import { CLUSTER_SECRET_FORM, isClusterSecret, parseNodes } from '../../forming-settings.ts';
import { isLocalhost } from '../../host-name.ts';
import { mailboxProblems } from '../../mailbox/settings.ts';
import { nodeDirectory } from '../../node-directory.ts';
import { Problem, parseYesNo, splitList } from '../../setting-values.ts';
import { normalise } from '../../settings.ts';
import { isHost, isUnprivilegedPort } from '../../turn/compose-services.ts';
import { RELAY_PORT, relayUrls } from '../../turn/relay-configuration.ts';
import { LOOPBACK } from '../free-ports.ts';
import { LETS_ENCRYPT, launcherData } from '../launcher-options.ts';

interface MachineVariable {
  readonly means: string;
  readonly isValid: (text: string) => boolean;
}

/** None of these variables is passed on to the node. */
export const MACHINE_VARIABLES = {
  ROCKPOOL_ALL_IN_ONE: {
    means: 'yes or no: whether rockpool up runs one node, reverse proxy, STUN, relay and mailbox',
    isValid: isYesOrNo,
  },
  ROCKPOOL_CLUSTER_SECRET: {
    means: `the same on all machines, with ${CLUSTER_SECRET_FORM}`,
    isValid: isClusterSecret,
  },
  ROCKPOOL_CERTIFICATE: {
    means: 'the absolute path of a folder or PEM file with your own key and certificate',
    isValid: (text) => text.startsWith('/'),
  },
  ROCKPOOL_ACME_DIRECTORY: {
    means: 'the URL of another certificate authority than Let’s Encrypt',
    isValid: (text) => URL.parse(text)?.protocol === 'https:',
  },
  ROCKPOOL_BEHIND_PROXY: {
    means: 'the IP:PORT at which your own proxy gets plain HTTP, such as 127.0.0.1:8081',
    isValid: (text) => Boolean(parseAddress(text)?.port && isIP(parseAddress(text)?.host ?? '')),
  },
  ROCKPOOL_RELAY: { means: 'yes (default) or no: whether it runs a relay', isValid: isYesOrNo },
  ROCKPOOL_RELAY_PORT: {
    means: `a port from 1024 for the relay (default: ${RELAY_PORT})`,
    isValid: isUnprivilegedPort,
  },
  ROCKPOOL_RELAY_HOST: {
    means: 'the name or IPv4 address of STUN and relay, if ROCKPOOL_HOST leads to a proxy',
    isValid: isHost,
  },
  ROCKPOOL_RELAY_ADDRESS: {
    means: 'the public IPv4 address of this machine (default: from DNS)',
    isValid: isIPv4,
  },
} as const satisfies Readonly<Record<string, MachineVariable>>;

/** Matches the settings of other kinds of deployment, which would silently do nothing here. */
const UNSUPPORTED_SETTINGS =
  /^(ROCKPOOL_(CONFIG|MAILBOX_MACHINE|ALWAYS_ON)|CLUSTER_(SECRET|NODES)|MACHINE_(ADDRESS|PEERS)|RELAY_(ADDRESS|SECRET)|FRONT_DOOR_\w+)$/;
/** The health check in deploy/Dockerfile uses this port too. */
const NODE_HTTP_PORT = '7480';

export interface MachineSettings {
  readonly dataDir: string;
  /** The environment variables for the node and the mailbox. */
  readonly nodeEnv: Environment;
  /**
   * Says where the cluster's secret is to be stored; undefined if the operator provides a file. Without `text`, a
   * random secret is generated.
   */
  readonly secret: { readonly file: string; readonly text: string | undefined } | undefined;
  readonly certificate: string | undefined;
  readonly authority: string;
  /** The address at which the reverse proxy accepts plain HTTP from the operator's own proxy. */
  readonly behindProxy: { readonly host: string; readonly port: number } | undefined;
  readonly relay:
    | { readonly host: string; readonly port: number; readonly address: string | undefined }
    | undefined;
  readonly hasMailbox: boolean;
  /** Mistakes in the machine's settings. Mistakes in `nodeEnv` are reported later, by `loadConfig`. */
  readonly problems: readonly string[];
}

type Read = (name: string) => string | undefined;

/** An invalid ROCKPOOL_ALL_IN_ONE counts as yes, so that `readMachineSettings` runs and reports it. */
export function isAllInOne(env: Environment): boolean {
  return parseYesNo(normalise(env['ROCKPOOL_ALL_IN_ONE'] ?? '') || 'no') !== false;
}

export function readMachineSettings(env: Environment): MachineSettings {
  const read: Read = (name) => normalise(env[name] ?? '') || undefined;
  const isOn = (name: string) => parseYesNo(read(name) ?? 'yes') === true;
  const dataDir = resolve(read('ROCKPOOL_DATA') ?? launcherData(env));
  const behindProxy = parseAddress(read('ROCKPOOL_BEHIND_PROXY') ?? '');
  const origin = originOf(read);
  const host = read('ROCKPOOL_RELAY_HOST') ?? origin.hostname;
  const port = Number(read('ROCKPOOL_RELAY_PORT') ?? RELAY_PORT);
  const hasRelay = isOn('ROCKPOOL_RELAY') && !read('ROCKPOOL_TURN_URLS');
  const proxy = `${origin.hostname}:${origin.port || 443}?transport=tcp`;
  const turnUrls =
    behindProxy || origin.protocol === 'http:'
      ? relayUrls(host, port)
      : [`turn:${host}:${port}`, `turn:${proxy}`, `turns:${proxy}`];
  const stunPort = read('ROCKPOOL_STUN_PORT') ?? '3478';
  const machines = parseNodes(read('ROCKPOOL_CLUSTER_NODES') ?? '', 1);
  const count = machines instanceof Problem ? 0 : machines.length;
  const secret = { file: join(dataDir, 'cluster-secret'), text: read('ROCKPOOL_CLUSTER_SECRET') };
  const given = Object.entries(env).filter(([name]) => read(name) && !(name in MACHINE_VARIABLES));
  const proxies = ['loopback', behindProxy && 'uniquelocal', read('ROCKPOOL_TRUSTED_PROXIES')];
  return {
    dataDir,
    nodeEnv: {
      ROCKPOOL_PUBLIC_ORIGIN: origin.protocol === 'http:' ? origin.origin : '',
      ROCKPOOL_HTTP_PORT: NODE_HTTP_PORT,
      ROCKPOOL_PEER_ADDRESS: count === 0 ? LOOPBACK : '',
      ROCKPOOL_CLUSTER_SECRET_FILE: secret.file,
      ROCKPOOL_CLUSTER_SIZE: String(count || 1),
      ROCKPOOL_STUN_URLS:
        host === origin.hostname || stunPort === '0' ? '' : `stun:${host}:${stunPort}`,
      ROCKPOOL_TURN_URLS: hasRelay ? turnUrls.join() : '',
      ROCKPOOL_BACKUP_DIR: join(dataDir, 'backups'),
      // Batching needs a thread, and pays off only at thousands of requests a second.
      ROCKPOOL_STUN_BATCHED: 'no',
      ROCKPOOL_LOG_FORMAT: 'text',
      ...Object.fromEntries(given),
      ROCKPOOL_DATA: nodeDirectory(dataDir, '1'),
      ROCKPOOL_HTTP_ADDRESS: LOOPBACK,
      ROCKPOOL_TRUSTED_PROXIES: proxies.filter(Boolean).join(),
      STARTED_BY: 'rockpool-up',
    },
    secret: read('ROCKPOOL_CLUSTER_SECRET_FILE') ? undefined : secret,
    certificate: read('ROCKPOOL_CERTIFICATE'),
    authority: read('ROCKPOOL_ACME_DIRECTORY') ?? LETS_ENCRYPT,
    behindProxy,
    relay: hasRelay ? { host, port, address: read('ROCKPOOL_RELAY_ADDRESS') } : undefined,
    hasMailbox: isOn('ROCKPOOL_MAILBOX'),
    problems: [
      ...wrongValues(env, read),
      ...contradictions(read, count),
      ...sharedPorts({
        ROCKPOOL_RELAY_PORT: hasRelay ? port : 0,
        ROCKPOOL_STUN_PORT: Number(stunPort),
      }),
      ...sharedPorts({
        ROCKPOOL_RELAY_PORT: hasRelay ? port : 0,
        ROCKPOOL_BEHIND_PROXY: behindProxy?.port ?? 0,
        ROCKPOOL_HTTP_PORT: Number(read('ROCKPOOL_HTTP_PORT') ?? NODE_HTTP_PORT),
        ROCKPOOL_PEER_PORT: Number(
          read('ROCKPOOL_PEER_PORT') ?? VARIABLES.ROCKPOOL_PEER_PORT.initial,
        ),
        ROCKPOOL_METRICS_PORT: Number(
          read('ROCKPOOL_METRICS_PORT') ?? VARIABLES.ROCKPOOL_METRICS_PORT.initial,
        ),
      }),
      ...mailboxProblems(env),
    ],
  };
}

/** Returns the public origin. An invalid host name yields a placeholder, and `loadConfig` reports the mistake later. */
function originOf(read: Read): URL {
  const host = read('ROCKPOOL_HOST')?.toLowerCase() ?? '';
  const isTrial =
    isLocalhost(host) && !read('ROCKPOOL_CERTIFICATE') && !read('ROCKPOOL_BEHIND_PROXY');
  const usual = isTrial ? `http://${host}:8080` : `https://${host}`;
  return URL.parse(read('ROCKPOOL_PUBLIC_ORIGIN') ?? usual) ?? new URL('https://unknown');
}

/** The messages do not quote the values, because one of the values is a secret. */
function wrongValues(env: Environment, read: Read): readonly string[] {
  const variables: Readonly<Record<string, MachineVariable>> = MACHINE_VARIABLES;
  return Object.keys(env).flatMap((name) => {
    const [text, variable] = [read(name), variables[name]];
    if (text === undefined) return [];
    if (UNSUPPORTED_SETTINGS.test(name))
      return `${name} is not a setting of this container (docs/reference/settings.md, "One container")`;
    return variable?.isValid(text) === false ? `${name} must be ${variable.means}` : [];
  });
}

function contradictions(read: Read, machines: number): readonly string[] {
  const secrets = ['ROCKPOOL_CLUSTER_SECRET', 'ROCKPOOL_CLUSTER_SECRET_FILE'].filter(read);
  const tls = ['ROCKPOOL_CERTIFICATE', 'ROCKPOOL_ACME_DIRECTORY', 'ROCKPOOL_BEHIND_PROXY'];
  const problems = [secrets, tls.filter(read)].flatMap((names) =>
    names.length > 1 ? `set only one of ${names.join(' and ')}` : [],
  );
  if (machines > 0 && secrets.length === 0)
    problems.push('ROCKPOOL_CLUSTER_SECRET is missing: ROCKPOOL_CLUSTER_NODES needs it');
  // Without the list of machines, an empty machine would create a separate cluster.
  if (machines < 2 && secrets.length > 0)
    problems.push('ROCKPOOL_CLUSTER_NODES must list the address of each machine, with commas');
  const listed = splitList(read('ROCKPOOL_CLUSTER_NODES') ?? '');
  if (machines > 0 && listed.length > machines)
    problems.push('ROCKPOOL_CLUSTER_NODES lists a machine twice');
  for (const host of listed.map((each) => each.replace(/:\d+$/, ''))) {
    if (/^[\d.]+$/.test(host) && !isIPv4(host))
      problems.push(`${host} in ROCKPOOL_CLUSTER_NODES is no IP address`);
  }
  if (listed.some((each) => /(?:^[^:]+|\]):(?:80|443)$/.test(each)))
    problems.push('a port in ROCKPOOL_CLUSTER_NODES must be the peer port, or be left out');
  if (read('ROCKPOOL_HTTP_PORT') === '0') problems.push('ROCKPOOL_HTTP_PORT must not be 0');
  return problems;
}

/** Reports settings that use the same port. `ports` maps setting names to ports of one protocol, and 0 means no port. */
function sharedPorts(ports: Readonly<Record<string, number>>): readonly string[] {
  const names = Map.groupBy(Object.keys(ports), (name) => ports[name]);
  return [...names].flatMap(([port, [one, other]]) =>
    port && other ? `${one} and ${other} are both ${port}: change one` : [],
  );
}

function isYesOrNo(text: string): boolean {
  return !(parseYesNo(text) instanceof Problem);
}
