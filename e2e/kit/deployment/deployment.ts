// Runs the containers of deploy/ as an operator does: three nodes, STUN, a relay, and Caddy with TLS. deploy/lab provides a
// separate container engine, so that other containers and data on this machine are not affected.
import { createHash, X509Certificate } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { AgentDevice } from '../desktop/agent-device.ts';
import type { Servers } from '../servers/servers.ts';
import { waitUntil } from '../waiting.ts';
import { LabEngine } from './lab-engine.ts';
import type { Settings } from './operator.ts';
import { blockOf, inlineOf } from './page-commands.ts';
import {
  askReverseProxy,
  type ReverseProxyRequest,
  type ReverseProxyResponse,
} from './reverse-proxy-request.ts';

const HOST = 'rockpool.localhost';
export const OWN_HOST = { 'pool.example.org': HOST };
const AUTHORITY = '/data/caddy/pki/authorities/local';
const HEALTHY_TIMEOUT_MS = 100_000;
const RESTARTED_TIMEOUT_MS = 60_000;
const LAST_LOG_LINES = '40';
const README = 'docs/operating/other-ways.md';

const OTHER_SERVICES = ['stun', 'relay', 'front-door'];

/** The fields of `docker inspect` that tests use. */
export interface Container {
  readonly Id: string;
  readonly Image: string;
  readonly State: {
    readonly Status: string;
    readonly ExitCode: number;
    readonly Pid: number;
    readonly StartedAt: string;
  };
  readonly RestartCount: number;
  readonly Config: { readonly User: string };
  readonly HostConfig: {
    readonly ReadonlyRootfs: boolean;
    readonly CapDrop: readonly string[] | null;
    readonly SecurityOpt: readonly string[] | null;
    readonly RestartPolicy: { readonly Name: string };
    readonly PortBindings: Readonly<Record<string, unknown>> | null;
  };
}

export class Deployment implements Servers {
  readonly host = HOST;
  readonly origin = `https://${HOST}`;
  readonly nodes: readonly number[] = [1, 2, 3];
  readonly trustedKeys: readonly string[];
  readonly operator: LabEngine;
  readonly #firstLink: string;
  readonly #authority: string;

  private constructor(engine: LabEngine, certificates: readonly string[], firstLink: string) {
    this.#firstLink = firstLink;
    this.operator = engine;
    this.#authority = certificates.join('\n');
    this.trustedKeys = certificates.map(keyHash);
  }

  static missingRequirement(): Promise<string | undefined> {
    return LabEngine.missingRequirement();
  }

  /** Pastes the first commands of the README into a clean clone, and waits until all services are healthy. */
  static async start(): Promise<Deployment> {
    const engine = await LabEngine.start();
    const commands = blockOf(README, '**From a clone:**', OWN_HOST);
    const unbuilt = 'docker image rm --force rockpool rockpool-relay';
    return Deployment.startWith(engine, `${unbuilt}\n${commands}`, join(engine.deploy, '..'));
  }

  /** The same with other commands, which are pasted in the directory `cwd`. */
  static async startWith(engine: LabEngine, commands: string, cwd: string): Promise<Deployment> {
    try {
      const shown = await engine.paste(commands, { cwd });
      const [link] = /https:\S+#admin=\S+/.exec(shown) ?? [];
      if (link === undefined) throw new Error(`no link was printed: ${shown}`);
      await waitUntilHealthy(engine, [1, 2, 3]);
      const certificates = await Promise.all(
        ['root', 'intermediate'].map((name) =>
          engine.compose('exec', '-T', 'front-door', 'cat', `${AUTHORITY}/${name}.crt`),
        ),
      );
      return new Deployment(engine, certificates, link);
    } catch (error) {
      await remove(engine);
      throw error;
    }
  }

  /** The link that the README's commands have printed. */
  async firstAdminLink(): Promise<string> {
    return this.#firstLink;
  }

  /** Runs a command in a service's container. Resolves to its output. */
  exec(service: string, ...command: readonly string[]): Promise<string> {
    return this.operator.compose('exec', '-T', service, ...command);
  }

  /** Sends a request to the reverse proxy, and verifies its certificate. */
  ask(asked: ReverseProxyRequest): Promise<ReverseProxyResponse> {
    return askReverseProxy(HOST, this.#authority, asked);
  }

  async container(service: string): Promise<Container> {
    const inspected: Container[] = JSON.parse(
      await this.operator.docker('inspect', await this.operator.idOf(service)),
    );
    const [container] = inspected;
    if (container === undefined) throw new Error(`${service} has no container`);
    return container;
  }

  /** Creates an agent that resolves this host name and trusts its certificate. The files for that are put in `directory`. */
  async agentDevice(directory: string): Promise<AgentDevice> {
    const [hosts, authority] = [join(directory, 'hosts'), join(directory, 'authority')];
    await writeFile(hosts, `127.0.0.1 localhost ${HOST}\n`);
    await writeFile(authority, this.#authority);
    const shell = `mount --bind ${hosts} /etc/hosts && exec "$@"`;
    const trust = `NODE_EXTRA_CA_CERTS=${authority}`;
    return AgentDevice.create(['env', trust, 'unshare', '--mount', 'sh', '-c', shell, 'sh']);
  }

  /** The paths that were changed in a container's own file system, one per line. */
  async written(service: string): Promise<string> {
    return this.operator.docker('diff', await this.operator.idOf(service));
  }

  /** Sends SIGKILL to the process of a node, which the engine then restarts. */
  async killNode(node: number): Promise<void> {
    const { State } = await this.container(serviceOf(node));
    if (State.Pid === 0) throw new Error(`node ${node} does not run`);
    process.kill(State.Pid, 'SIGKILL');
  }

  /** Waits until the engine has restarted a node, and the node is ready. */
  async nodeRestarted(node: number): Promise<void> {
    await waitUntil(`node ${node} is ready again`, RESTARTED_TIMEOUT_MS, async () => {
      const { RestartCount } = await this.container(serviceOf(node));
      return RestartCount > 0 && (await this.isReady(node));
    });
  }

  async isReady(node: number): Promise<boolean> {
    const { status } = await this.ask({ path: `/n/${node}/readyz` });
    return status === 200;
  }

  /** The time at which the node became ready, from its log. */
  async readySinceMs(node: number): Promise<number> {
    const log = await this.operator.docker('logs', await this.operator.idOf(serviceOf(node)));
    const line = log.split('\n').findLast((each) => each.includes('"the node is ready"'));
    if (line === undefined) throw new Error(`node ${node} has not become ready`);
    return JSON.parse(line).time;
  }

  /** Kills a node's container. It does not restart until startNode(). */
  async takeDown(node: number): Promise<void> {
    await this.operator.compose('kill', serviceOf(node));
  }

  async startNode(node: number): Promise<void> {
    await this.operator.docker('start', await this.operator.idOf(serviceOf(node)));
    await waitUntil(`node ${node} is ready`, RESTARTED_TIMEOUT_MS, () => this.isReady(node));
  }

  /** Removes containers and networks, but not the volumes. */
  async down(): Promise<void> {
    await this.operator.compose('down');
  }

  async up(): Promise<void> {
    await this.operator.compose('up', '--detach');
    await this.isHealthy();
  }

  isHealthy(): Promise<void> {
    return waitUntilHealthy(this.operator, this.nodes);
  }

  /** docs/operating/other-ways.md, "Settings". */
  async change(settings: Settings): Promise<void> {
    await this.operator.configure(settings);
    await this.operator.apply();
  }

  /** The directories of the nodes' volumes on this machine. */
  async dataDirectories(): Promise<string[]> {
    const volumes = this.nodes.map(volumeOf);
    const format = '{{.Mountpoint}}';
    const lines = await this.operator.docker('volume', 'inspect', '--format', format, ...volumes);
    return lines.split('\n');
  }

  /** The output of all containers since their creation. */
  async logs(): Promise<string> {
    return this.operator.compose('logs', '--no-color');
  }

  async lastWords(): Promise<string> {
    return this.operator.compose('logs', '--no-color', '--tail', LAST_LOG_LINES);
  }

  /** Deletes and replaces the volume of node 3. */
  async replaceVolume(): Promise<void> {
    await this.operator.paste(blockOf(README, '**A volume is damaged or lost**'));
    await this.isHealthy();
  }

  /** Makes a backup in each way that the README has. Resolves to the name of one in the volume. */
  async backUp(): Promise<string> {
    for (const words of ['**Write a cluster', '**Download a cluster', '**Download all']) {
      await this.operator.paste(inlineOf(README, words));
    }
    return this.operator.paste('test -s rockpool.backup; cd backups; echo now-*');
  }

  async loseAllVolumes(): Promise<void> {
    await this.down();
    await this.operator.docker('volume', 'rm', ...this.nodes.map(volumeOf));
  }

  async restore(name: string): Promise<void> {
    await this.operator.paste(blockOf(README, '**All volumes are lost.**', { NAME: name }));
    await this.isHealthy();
  }

  /** Deletes and replaces the volumes of nodes 2 and 3. */
  async recover(): Promise<void> {
    await this.operator.paste(blockOf(README, '**Two volumes are lost**'), { confirms: true });
    await this.isHealthy();
  }

  discard(): Promise<void> {
    return remove(this.operator);
  }
}

async function remove(engine: LabEngine): Promise<void> {
  await engine.paste(inlineOf(README, '**Remove, with all data:**'));
  await engine.stopUnlessItRan();
}

function serviceOf(node: number): string {
  return `node-${node}`;
}

function volumeOf(node: number): string {
  return `rockpool-node-${node}`;
}

/** Resolves when all services are healthy, or running if they have no health check. */
async function waitUntilHealthy(engine: LabEngine, nodes: readonly number[]): Promise<void> {
  const services = [...nodes.map(serviceOf), ...OTHER_SERVICES];
  let waiting: readonly string[] = services;
  const isHealthy = async () => {
    const format = '{{.Service}} {{or .Health .State}}';
    const states = (await engine.compose('ps', '--format', format)).split('\n');
    waiting = services.filter(
      (it) => !states.includes(`${it} healthy`) && !states.includes(`${it} running`),
    );
    return waiting.length === 0;
  };
  await waitUntil('every service is healthy', HEALTHY_TIMEOUT_MS, isHealthy).catch((cause) => {
    throw waiting === services
      ? cause
      : new Error(`${waiting.join(' and ')}: not healthy`, { cause });
  });
}

export function otherThan(node: number, nodes: readonly number[]): number {
  return nodes.find((other) => other !== node) ?? 0;
}

export function keyHash(certificate: string): string {
  const key = new X509Certificate(certificate).publicKey.export({ type: 'spki', format: 'der' });
  return createHash('sha256').update(key).digest('base64');
}
