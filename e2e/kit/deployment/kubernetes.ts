// The Kubernetes of deploy/lab-kubernetes, and an operator's shell beside it that pastes the commands of docs/operating/kubernetes.md.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClusterStatus } from '@rockpool/cluster';
import type { Servers } from '../servers/servers.ts';
import { waitUntil } from '../waiting.ts';
import { keyHash } from './deployment.ts';
import { LabEngine } from './lab-engine.ts';
import { Operator, run } from './operator.ts';
import { blockOf, type Placeholders } from './page-commands.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const LAB = join(ROOT, 'deploy', 'lab-kubernetes');
export const PAGE = 'docs/operating/kubernetes.md';
const SETTLE_TIMEOUT_MS = 240_000;
export const NODES = '--selector=app.kubernetes.io/component=node';
export const MAILBOXES = '--selector=app.kubernetes.io/component=mailbox';

/** The fields of a pod that tests use. */
interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly deletionTimestamp?: string;
  };
  readonly spec: { readonly nodeName: string };
  readonly status: {
    readonly containerStatuses?: readonly { readonly ready: boolean }[];
  };
}

export function isServing({ metadata, status }: Pod): boolean {
  return metadata.deletionTimestamp === undefined && status.containerStatuses?.[0]?.ready === true;
}

export class Kubernetes implements Servers {
  readonly enter = [LAB, 'run'];
  readonly trustedKeys: readonly string[];
  /** The name of the chart's file, as the page has it. */
  readonly chart = /\S+\.tgz/.exec(blockOf(PAGE, '**To apply**'))![0];
  readonly #operator: Operator;
  /** Pieces of the page by their first words. Together they are the operator's file of values. */
  readonly #values = new Map<string, string>();

  private constructor(operator: Operator, certificate: string) {
    this.#operator = operator;
    this.trustedKeys = [keyHash(certificate)];
  }

  static async missingRequirement(): Promise<string | undefined> {
    const missing = await run(LAB, ['tools'], process.env).then(
      () => undefined,
      ({ message }: Error) => message.replace(/.*deploy\/lab-kubernetes: /, ''),
    );
    return missing ?? LabEngine.missingRequirement();
  }

  /** Starts an empty cluster with the image of these sources. The operator's folder has the chart and a certificate. */
  static async start(): Promise<Kubernetes> {
    await run(LAB, ['image'], process.env);
    await run(LAB, ['up'], process.env);
    const folder = await mkdtemp(join(tmpdir(), 'rockpool-kubernetes-'));
    const certificate = await run(LAB, ['run', 'sh', '-c', 'cat "$LAB_TLS/tls.crt"'], process.env);
    return new Kubernetes(new Operator(folder, process.env), certificate);
  }

  /** Puts the certificate and the packed chart into the operator's folder, where the commands of docs/operating/kubernetes.md expect them. */
  async prepare(): Promise<void> {
    await this.shell(`cp "$LAB_TLS"/* . && '${ROOT}/tools/release/pack-chart.sh' ${this.chart}`);
  }

  /** Runs lines beside the cluster, in a terminal, until one fails. */
  async shell(lines: string): Promise<string> {
    await writeFile(join(this.#operator.deploy, 'pasted'), lines);
    return this.#operator.paste(`'${LAB}' run bash -e pasted`, { confirms: true });
  }

  /** Runs the block that follows these words of the page. */
  paste(words: string, own?: Placeholders): Promise<string> {
    return this.shell(blockOf(PAGE, words, own));
  }

  /** Adds the block that follows these words to the file of values, or replaces it there. */
  async setValues(words: string, own?: Placeholders): Promise<void> {
    this.#values.set(words, blockOf(PAGE, words, own));
    await writeFile(join(this.#operator.deploy, 'rockpool.yaml'), [...this.#values.values()]);
  }

  run(...command: readonly string[]): Promise<string> {
    return run(LAB, ['run', ...command], process.env, { cwd: this.#operator.deploy });
  }

  /** Runs a command of Rockpool in a pod. */
  rockpool(pod: number, ...args: readonly string[]): Promise<string> {
    return this.run('kubectl', 'exec', `rockpool-${pod}`, '--', 'rockpool', ...args);
  }

  async pods(selector = NODES): Promise<readonly Pod[]> {
    return JSON.parse(await this.run('kubectl', 'get', 'pods', selector, '--output=json')).items;
  }

  /** Waits until there are this many pods, all ready. */
  async hasReady(count: number, selector = NODES): Promise<void> {
    await waitUntil(`${count} pods are ready`, SETTLE_TIMEOUT_MS, async () => {
      const pods = await this.pods(selector);
      return pods.length === count && pods.every(isServing);
    });
  }

  /** Waits until the cluster has exactly this many nodes, each with a vote, and every group has three voters. */
  async hasVoters(count: number): Promise<void> {
    await waitUntil(`${count} nodes vote`, SETTLE_TIMEOUT_MS, async () => {
      // The command fails while the node is not ready.
      const printed = await this.rockpool(0, 'status', '--json').catch(() => undefined);
      if (printed === undefined) return false;
      const { groups, peers }: ClusterStatus = JSON.parse(printed).cluster;
      const members = groups.map((group) => group.members);
      return (
        peers.length === count - 1 &&
        new Set(members.flatMap(({ voters }) => voters)).size === count &&
        members.every(({ voters, outgoing }) => voters.length === 3 && outgoing.length === 0)
      );
    });
  }

  lastWords(): Promise<string> {
    return this.shell(`set +e
      kubectl get pods,pvc --output=wide
      kubectl events --types=Warning | tail --lines=5
      kubectl logs --selector=app.kubernetes.io/name=rockpool --prefix --tail=8
      true`);
  }

  async discard(): Promise<void> {
    await run(LAB, ['down'], process.env);
    await rm(this.#operator.deploy, { recursive: true });
  }
}
