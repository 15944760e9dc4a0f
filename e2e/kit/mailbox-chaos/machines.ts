// Machines in network namespaces, each with a node and a mailbox as processes of their own.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { askStatus, ControlError } from '../../../server/src/control/control-client.ts';
import { Namespaces } from '../chaos/namespaces.ts';
import { waitUntil } from '../waiting.ts';
import { Disk } from './disk.ts';

const CLONE = join(import.meta.dirname, '..', '..', '..');
const [MAILBOX_PORT, KEY_PORT, PEER_PORT] = ['8060', '8070', '7410'];
/** A standby whose disk was full tries again after two minutes. */
const SETTLE_MS = 180_000;
/** In megabytes: below these, a disk takes no files, and nothing. */
const FREE_MIN = { files: '50', all: '8' };

type Part = 'doors' | 'node' | 'mailbox';

export class Machine {
  readonly place: number;
  readonly address: string;
  readonly proxy: string;
  /** Of its mailbox. */
  readonly disk: Disk;
  readonly #all: Machines;
  readonly #data: string;
  readonly #running = new Map<Part, ChildProcess>();

  constructor(all: Machines, place: number, disk: Disk) {
    this.disk = disk;
    this.#all = all;
    this.place = place;
    this.address = all.network.addressOf(place);
    this.proxy = join(all.directory, `${place}.sock`);
    this.#data = join(all.directory, `data-${place}`);
  }

  /** Starts what does not run. */
  start(): void {
    const { directory, keySocket, mutant } = this.#all;
    const rockpool = join(CLONE, 'bin', 'rockpool.cjs');
    const preload = mutant ? ['--import', join(CLONE, 'tools', 'mutants', 'preload.ts')] : [];
    const lines = {
      doors: [
        join(import.meta.dirname, 'doors-main.ts'),
        this.proxy,
        keySocket,
        MAILBOX_PORT,
        KEY_PORT,
      ],
      node: [...preload, rockpool, 'node'],
      mailbox: [
        ...[
          ...preload,
          rockpool,
          'mailbox',
          `--data=${this.disk.path}`,
          `--free-min=${FREE_MIN.files}`,
        ],
        `--nodes=http://127.0.0.1:8080,http://127.0.0.1:${KEY_PORT}`,
        `--peer-address=${this.address}:${PEER_PORT}`,
        `--cluster-secret-file=${this.#all.secretFile}`,
      ],
    };
    for (const part of ['doors', 'node', 'mailbox'] as const) {
      if (this.#running.has(part)) continue;
      const log = openSync(join(directory, `${this.address}-${part}.log`), 'a');
      const [command = '', ...args] = [...this.#enter, process.execPath, ...lines[part]];
      this.#running.set(
        part,
        spawn(command, args, { env: this.#env, stdio: ['ignore', log, log] }),
      );
      closeSync(log);
    }
  }

  async end(signal: 'SIGKILL' | 'SIGTERM', parts: readonly Part[] = ['mailbox', 'node']) {
    for (const part of parts) {
      const child = this.#running.get(part);
      this.#running.delete(part);
      if (child?.exitCode === null && child.kill(signal)) await once(child, 'exit');
    }
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    for (const part of ['mailbox', 'node'] as const) this.#running.get(part)?.kill(signal);
  }

  async loseDisk(): Promise<void> {
    await this.end('SIGKILL');
    await rm(this.#data, { recursive: true, force: true });
    await this.disk.empty();
  }

  /** Its mailbox reaches no other one. */
  async cutPort(isCut: boolean): Promise<void> {
    const rule = ['ipproto', 'tcp', 'dport', PEER_PORT, 'blackhole'];
    await this.#execute('ip', 'rule', isCut ? 'add' : 'delete', ...rule);
  }

  rockpool(...args: readonly string[]) {
    return this.#execute(process.execPath, join(CLONE, 'bin', 'rockpool.cjs'), ...args);
  }

  /** Undefined while its node does not answer. */
  status() {
    return askStatus(`${this.#data}/node`).catch((error: unknown) => {
      if (!(error instanceof ControlError)) throw error;
      return undefined;
    });
  }

  get #enter(): readonly string[] {
    return this.disk.enter;
  }

  get #env(): NodeJS.ProcessEnv {
    const { members, secretFile, mutant } = this.#all;
    return {
      ...process.env,
      // A bundle has none of the files that a mutant edits.
      ...(mutant && { MUTANT: mutant, TEST_BUNDLE: '' }),
      ROCKPOOL_PUBLIC_ORIGIN: 'http://localhost:8080',
      ROCKPOOL_DATA: `${this.#data}/node`,
      ROCKPOOL_DISK_BALLAST: '0',
      ROCKPOOL_DISK_FREE_MIN: FREE_MIN.all,
      ROCKPOOL_PEER_ADDRESS: this.address,
      ROCKPOOL_CLUSTER_NODES: members.map(({ address }) => address).join(),
      ROCKPOOL_CLUSTER_SIZE: '3',
      ROCKPOOL_CLUSTER_SECRET_FILE: secretFile,
      ROCKPOOL_PUSH_SERVICES: 'none',
    };
  }

  #execute(...line: readonly string[]) {
    const [command = '', ...args] = [...this.#enter, ...line];
    return promisify(execFile)(command, args, { env: this.#env });
  }
}

export class Machines {
  readonly network: Namespaces;
  readonly directory: string;
  readonly secretFile: string;
  readonly keySocket: string;
  readonly members: Machine[];
  /** It replaces a member. */
  spare: Machine;
  /** The id of one of tools/mutants. */
  mutant: string | undefined;

  private constructor(network: Namespaces, directory: string, disks: readonly Disk[]) {
    this.network = network;
    this.directory = directory;
    this.secretFile = join(directory, 'secret');
    this.keySocket = join(directory, 'key.sock');
    this.members = disks.map((disk, place) => new Machine(this, place, disk));
    this.spare = this.members.pop()!;
  }

  static async make(directory: string): Promise<Machines> {
    const network = await Namespaces.make(4, 'mailboxes');
    const disks = [0, 1, 2, 3].map((at) =>
      Disk.mount(network.enter(at), join(directory, `disk-${at}`)),
    );
    const made = new Machines(network, directory, await Promise.all(disks));
    await writeFile(made.secretFile, '0123456789abcdef'.repeat(4), { mode: 0o600 });
    return made;
  }

  async form(): Promise<void> {
    for (const machine of this.members) machine.start();
    await this.members[0]!.rockpool('form');
  }

  /** Without a machine, all reach each other again. */
  isolate(machine?: Machine): Promise<void> {
    const routes = this.members.flatMap(({ place }) =>
      machine === undefined
        ? []
        : [
            { from: place, to: machine.place },
            { from: machine.place, to: place },
          ],
    );
    return this.network.blockOnly(routes);
  }

  /** The machine whose mailbox serves, as the node of `asked` knows. */
  async activeFor(asked: Machine): Promise<Machine | undefined> {
    const { services = [] } = (await asked.status()) ?? {};
    const url = services.find(({ kind, state }) => kind === 'mailbox' && state === 'up')?.url;
    return this.members.find(({ address }) => url === `${address}:${PEER_PORT}`);
  }

  /** Resolves to the active machine once each node says that all others have a whole copy. */
  async inStep(): Promise<Machine> {
    const saysSo = async (machine: Machine) => {
      const { services = [], ready, cluster } = (await machine.status()) ?? {};
      const copies = services.filter((it) => it.copiedPercent === 100 && it.state === 'up');
      const votes = cluster?.groups.every(({ members }) => members.voters.length >= 3);
      return ready === true && votes === true && copies.length === this.members.length - 1;
    };
    let active: Machine | undefined;
    await waitUntil('all mailboxes are in step', SETTLE_MS, async () => {
      active = await this.activeFor(this.members[0]!);
      return (await Promise.all(this.members.map(saysSo))).every(Boolean) && active !== undefined;
    });
    return active!;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const it of [...this.members, this.spare]) {
      await it.end('SIGKILL', ['mailbox', 'node', 'doors']);
      it.disk.unmount();
    }
    await this.network.remove();
  }
}
