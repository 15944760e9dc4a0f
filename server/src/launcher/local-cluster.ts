// Runs a cluster on one machine: the directories, ports, settings and processes of its nodes, and the reverse proxy in
// front of the nodes.

import { randomBytes, X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { initCluster, isInitialised } from '@rockpool/cluster';
import { CLUSTER_VERSION } from '@rockpool/protocol';
import { keepOthersOut } from '@rockpool/system/directories';
import { LOCALHOST } from '../app-origins.ts';
import type { VariableName } from '../config-variables.ts';
import { askStatus } from '../control/control-client.ts';
import type { NodeStatus } from '../control/control-messages.ts';
import { mayBeRunning } from '../control/start-signal.ts';
import { formerClusterSign } from '../former-cluster.ts';
import { isLocalhost } from '../host-name.ts';
import { BUCKET_VARIABLES, MAILBOX_VARIABLES } from '../mailbox/settings.ts';
import { isNodeDirectory, nodeDirectory } from '../node-directory.ts';
import { OperatorFailure } from '../operator-errors.ts';
import { replaceFile } from '../replace-file.ts';
import { Certificate } from './certificate.ts';
import { freeTcpPort, LOOPBACK } from './free-ports.ts';
import {
  isLauncherDirectory,
  type LauncherFile,
  type LocalNode,
  readLauncherFile,
  writeLauncherFile,
} from './launcher-file.ts';
import type { LauncherOptions } from './launcher-options.ts';
import { choosePorts, STUN_PORT_SHARED } from './local-ports.ts';
import { SECRET_BYTES } from './machine/machine-secret.ts';
import type { MailboxLine, NodeLine } from './node-board.ts';
import { NodeProcess } from './node-process.ts';
import { phoneCertificate } from './phone-certificate.ts';
import type { PhoneAccess } from './phone-lines.ts';
import { MAILBOX_UPSTREAM, openReverseProxy, type ReverseProxy } from './reverse-proxy.ts';

export interface LocalCluster {
  readonly nodes: readonly LocalNode[];
  readonly origin: string;
  readonly phone: PhoneAccess | undefined;
  readonly dataDir: string;
  dataDirOf(node: LocalNode): string;
  readyNodes(): number;
  lines(): Promise<readonly NodeLine[]>;
  /** Returns undefined if no mailbox runs. */
  mailboxLine(): MailboxLine | undefined;
  stop(): Promise<void>;
}

export interface LocalClusterOptions extends Omit<LauncherOptions, 'demo'> {
  readonly webDir: string;
  say?(words: string): void;
  /** Is called when a node has started, stopped, become ready or stopped being ready. */
  changed(): void;
}

export async function startLocalCluster(options: LocalClusterOptions): Promise<LocalCluster> {
  const { dataDir } = options;
  await refuseDataInUse(dataDir);
  if (options.fresh) deleteData(dataDir);
  const former = readLauncherFile(dataDir);
  const count = former?.nodes.length ?? options.nodes;
  if (count !== options.nodes) {
    throw new OperatorFailure(
      'LAUNCHER_NODE_COUNT',
      `${dataDir} holds a cluster of ${count === 1 ? 'one node' : `${count} nodes`}. Start with --nodes ${count}, or start over with --fresh, which deletes the data.`,
    );
  }
  const nodes = await choosePorts(count, former?.nodes ?? []);
  // The public port is opened first, so that no cluster is created if that port is unavailable.
  const certificate = certificateFor(options);
  const mailbox = former === undefined ? (options.mailbox ?? true) : (former.mailbox ?? false);
  const mailboxPort = (options.mailbox ?? mailbox) ? await otherPort(nodes) : undefined;
  const proxy = await openPublicPort({ ...options, mailboxPort }, nodes, certificate);
  try {
    await initialise(options, { version: 1, nodes, mailbox });
    await certificate?.open((next) => proxy.useCertificate(next));
    const phone = await openForPhones(options, proxy);
    return new RunningLocalCluster({ ...options, mailboxPort }, nodes, proxy, certificate, phone);
  } catch (error) {
    await proxy.close();
    throw error;
  }
}

type OptionsWithMailboxPort = LocalClusterOptions & { readonly mailboxPort: number | undefined };

/** Returns a free port that none of the nodes is about to use. */
async function otherPort(nodes: readonly LocalNode[]): Promise<number> {
  const port = await freeTcpPort();
  return nodes.some((node) => Object.values(node).includes(port)) ? otherPort(nodes) : port;
}

/** The mailbox needs the cluster's secret to send requests to the nodes. */
function secretFileIn(dataDir: string): string {
  return join(dataDir, 'cluster-secret');
}

function mailboxProcess(
  { dataDir, mailboxPort, changed }: OptionsWithMailboxPort,
  nodes: readonly LocalNode[],
): NodeProcess | undefined {
  if (mailboxPort === undefined) return undefined;
  const urls = nodes.map(({ httpPort }) => `http://${LOOPBACK}:${httpPort}`).join();
  const names = [
    ...Object.values({ ...MAILBOX_VARIABLES, ...BUCKET_VARIABLES }),
    'ROCKPOOL_DISK_FREE_MIN',
  ];
  return new NodeProcess({
    name: 'mailbox',
    args: [
      'mailbox',
      `--data=${join(dataDir, 'mailbox')}`,
      `--nodes=${urls}`,
      `--port=${mailboxPort}`,
      `--cluster-secret-file=${secretFileIn(dataDir)}`,
    ],
    settings: Object.fromEntries(names.map((name) => [name, process.env[name] ?? ''])),
    logPath: join(dataDir, 'logs', 'mailbox.log'),
    changed,
  });
}

class RunningLocalCluster implements LocalCluster {
  readonly nodes: readonly LocalNode[];
  readonly origin: string;
  readonly phone: PhoneAccess | undefined;
  readonly dataDir: string;
  readonly #host: string | undefined;
  readonly #phoneAddress: string | undefined;
  readonly #proxy: ReverseProxy;
  readonly #certificate: Certificate | undefined;
  readonly #processes: readonly NodeProcess[];
  readonly #mailbox: NodeProcess | undefined;

  constructor(
    options: OptionsWithMailboxPort,
    nodes: readonly LocalNode[],
    proxy: ReverseProxy,
    certificate: Certificate | undefined,
    phone: PhoneAccess | undefined,
  ) {
    this.nodes = nodes;
    this.origin = proxy.origin;
    this.dataDir = options.dataDir;
    this.phone = phone;
    this.#host = options.host;
    this.#phoneAddress = options.phoneAddress;
    this.#proxy = proxy;
    this.#certificate = certificate;
    this.#processes = nodes.map((node) => {
      return new NodeProcess({
        name: node.name,
        settings: this.#settingsOf(node, options.webDir),
        logPath: join(options.dataDir, 'logs', `node-${node.name}.log`),
        changed: options.changed,
      });
    });
    for (const process of this.#processes) process.start();
    this.#mailbox = mailboxProcess(options, nodes);
    this.#mailbox?.start();
  }

  dataDirOf(node: LocalNode): string {
    return nodeDirectory(this.dataDir, node.name);
  }

  readyNodes(): number {
    return this.nodes.filter(({ name }) => this.#proxy.ready(name)).length;
  }

  lines(): Promise<readonly NodeLine[]> {
    return Promise.all(
      this.#processes.map(async ({ name, pid, lastEndReason }, i): Promise<NodeLine> => {
        const node = this.nodes[i];
        const alive = pid !== undefined && node !== undefined;
        const status = alive ? await statusOf(this.dataDirOf(node)) : undefined;
        return { name, pid, lastEndReason, status };
      }),
    );
  }

  mailboxLine(): MailboxLine | undefined {
    if (this.#mailbox === undefined) return undefined;
    const { pid, lastEndReason } = this.#mailbox;
    return { pid, lastEndReason, isReady: this.#proxy.ready(MAILBOX_UPSTREAM) };
  }

  async stop(): Promise<void> {
    this.#certificate?.close();
    await Promise.all([...this.#processes, this.#mailbox].map((process) => process?.stop()));
    await this.#proxy.close();
  }

  #settingsOf(node: LocalNode, webDir: string): Readonly<Record<string, string>> {
    const stunHost = this.#host ?? this.#phoneAddress ?? LOOPBACK;
    const stun = new Set(this.nodes.map(({ stunPort }) => `stun:${stunHost}:${stunPort}`));
    const peers = this.nodes.map(({ name, peerPort }) => `${name}=${LOOPBACK}:${peerPort}`);
    return {
      ROCKPOOL_PUBLIC_ORIGIN: this.origin,
      ROCKPOOL_PHONE_ORIGIN: this.phone?.origin ?? '',
      ROCKPOOL_APP_ORIGINS: `${LOCALHOST},${process.env['ROCKPOOL_APP_ORIGINS'] ?? ''}`,
      ROCKPOOL_DATA: this.dataDirOf(node),
      ROCKPOOL_CLUSTER_SECRET_FILE: secretFileIn(this.dataDir),
      ROCKPOOL_HTTP_ADDRESS: LOOPBACK,
      ROCKPOOL_HTTP_PORT: String(node.httpPort),
      ROCKPOOL_PEER_ADDRESS: LOOPBACK,
      ROCKPOOL_PEER_PORT: String(node.peerPort),
      ROCKPOOL_PEERS: peers.join(','),
      ROCKPOOL_STUN_ADDRESS: this.#host === undefined ? stunHost : '',
      ROCKPOOL_STUN_PORT: String(node.stunPort),
      ROCKPOOL_STUN_SHARE_PORT: STUN_PORT_SHARED ? 'yes' : 'no',
      ROCKPOOL_STUN_URLS: [...stun].join(','),
      ROCKPOOL_METRICS_ADDRESS: LOOPBACK,
      ROCKPOOL_METRICS_PORT: String(node.metricsPort),
      ROCKPOOL_WEB_DIR: webDir,
      HEALTH_FRONT_DOOR: this.#certificate ? `https://${LOOPBACK}:${this.#proxy.port}` : '',
    } satisfies Partial<Record<VariableName | 'HEALTH_FRONT_DOOR', string>>;
  }
}

/** Localhost gets no certificate, because it is the only host on which browsers accept passkeys without HTTPS. */
function certificateFor(options: LocalClusterOptions): Certificate | undefined {
  const { host, authority, dataDir, say = () => {} } = options;
  if (host === undefined || authority === undefined || isLocalhost(host)) return undefined;
  return new Certificate({ host, authority, dataDir, say });
}

async function openForPhones(
  { phoneAddress, dataDir }: LocalClusterOptions,
  proxy: ReverseProxy,
): Promise<PhoneAccess | undefined> {
  if (phoneAddress === undefined) return undefined;
  const certificate = await phoneCertificate(dataDir, phoneAddress, Date.now());
  try {
    const origin = await proxy.openForPhones(phoneAddress, certificate);
    const serverFingerprint = new X509Certificate(certificate.cert).fingerprint256;
    return { origin, fingerprint: certificate.authority.fingerprint256, serverFingerprint };
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    if (code !== 'EADDRINUSE' && code !== 'EADDRNOTAVAIL') throw error;
    throw new OperatorFailure(
      'LAUNCHER_PHONE_ADDRESS',
      code === 'EADDRINUSE'
        ? `Port ${proxy.port} is in use at ${phoneAddress}. Choose another one with --port ${proxy.port + 1}.`
        : `This machine does not have the address ${phoneAddress}. Start with --phone alone, which finds one.`,
    );
  }
}

async function openPublicPort(
  { port, host, changed, mailboxPort }: OptionsWithMailboxPort,
  nodes: readonly LocalNode[],
  certificate: Certificate | undefined,
): Promise<ReverseProxy> {
  const upstreams = nodes.map(({ name, httpPort }) => ({ name, port: httpPort }));
  try {
    return await openReverseProxy({
      port,
      host,
      upstreams,
      mailboxPort,
      changed,
      plain: certificate?.serve,
    });
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    const isTaken = code === 'EADDRINUSE';
    if (certificate !== undefined && (isTaken || code === 'EACCES')) {
      throw new OperatorFailure(
        isTaken ? 'LAUNCHER_PORT_IN_USE' : 'LAUNCHER_PORT_FORBIDDEN',
        isTaken
          ? `Port 80 or ${port} is in use on this machine, perhaps by a web server. Stop it, or run Rockpool behind it (docs/operating/proxies.md).`
          : `--host needs the ports 80 and ${port}, on which this user may not listen. Allow it with: sudo sysctl net.ipv4.ip_unprivileged_port_start=80`,
      );
    }
    if (isTaken) {
      throw new OperatorFailure(
        'LAUNCHER_PORT_IN_USE',
        `Port ${port} is in use on this machine, perhaps by another Rockpool. ` +
          `Stop that program, or choose another port with --port ${port + 1}.`,
      );
    }
    if (code === 'EACCES') {
      throw new OperatorFailure(
        'LAUNCHER_PORT_FORBIDDEN',
        `This user may not listen on port ${port}. Choose a port above 1023.`,
      );
    }
    throw error;
  }
}

// The launcher's file is written before the cluster's data, so that --fresh can delete the directory if this start
// fails.
async function initialise(
  { dataDir, fresh, say }: LocalClusterOptions,
  file: LauncherFile,
): Promise<void> {
  const { nodes } = file;
  mkdirSync(join(dataDir, 'logs'), { recursive: true, mode: 0o700 });
  await keepOthersOut(dataDir);
  writeLauncherFile(dataDir, file);
  if (!existsSync(secretFileIn(dataDir)))
    replaceFile(secretFileIn(dataDir), randomBytes(SECRET_BYTES).toString('hex'));
  const dataDirs = nodes.map(({ name }) => nodeDirectory(dataDir, name));
  const made = await Promise.all(dataDirs.map((dir) => isInitialised(dir)));
  if (made.every((done) => done)) return;
  const lost = dataDirs.filter((_, index) => !made[index]);
  if (lost.length * 2 < made.length) {
    say?.(
      `There is no node in ${lost.join()}. The other two go on, and cannot lose another: see docs/operating/operations.md, "Failures".`,
    );
    return;
  }
  if (made.some((done) => done)) {
    throw new OperatorFailure(
      'LAUNCHER_DATA_PARTIAL',
      `${dataDir} holds only a part of a cluster. If it has run before, recover it (docs/operating/backup.md). If its first start was interrupted, start over with --fresh, which deletes the directory.`,
    );
  }
  const list = nodes.map(({ name, peerPort }) => `${name}=${LOOPBACK}:${peerPort}`).join();
  const { ROCKPOOL_BACKUP_DIR } = process.env;
  const sign = fresh ? undefined : await formerClusterSign({ ROCKPOOL_BACKUP_DIR }, dataDir, list);
  if (sign !== undefined) {
    throw new OperatorFailure(
      'CLI_INIT_NOT_NEW',
      `${sign}\nTo start anew, without any account, add --fresh.`,
    );
  }
  await initCluster({
    dataDirs,
    nodes: nodes.map(({ name, peerPort }) => ({ name, peerAddress: `${LOOPBACK}:${peerPort}` })),
    level: CLUSTER_VERSION,
  });
}

/** Two launchers on the same data would stop each other's nodes, and --fresh would delete the data of a running cluster. */
export async function refuseDataInUse(dataDir: string): Promise<void> {
  const names = existsSync(dataDir) ? readdirSync(dataDir).filter(isNodeDirectory) : [];
  const running = await Promise.all(names.map((name) => mayBeRunning(join(dataDir, name))));
  if (!running.includes(true)) return;
  throw new OperatorFailure(
    'LAUNCHER_DATA_IN_USE',
    `${dataDir} is in use by a running Rockpool. Stop it first, or choose another directory and port with --data DIRECTORY --port PORT.`,
  );
}

function deleteData(dataDir: string): void {
  if (!isLauncherDirectory(dataDir)) {
    throw new OperatorFailure(
      'LAUNCHER_DATA_FOREIGN',
      `${dataDir} was not created by rockpool up, so --fresh does not delete it.`,
    );
  }
  rmSync(dataDir, { recursive: true, force: true });
}

async function statusOf(dataDir: string): Promise<NodeStatus | undefined> {
  try {
    return await askStatus(dataDir);
  } catch {
    return undefined; // the node is starting or has just died
  }
}
