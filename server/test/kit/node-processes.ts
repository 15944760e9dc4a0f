// Runs nodes as an operator does: the installed command, one process per node.

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@rockpool/system/testing';
import { askStatus } from '../../src/control/control-client.ts';
import type { NodeStatus } from '../../src/control/control-messages.ts';
import type { LocalNode } from '../../src/launcher/launcher-file.ts';
import { choosePorts } from '../../src/launcher/local-ports.ts';
import { ORIGIN } from './test-cluster.ts';

const MAIN = join(import.meta.dirname, '..', '..', '..', 'bin', 'rockpool.cjs');

export interface Ended {
  readonly code: number;
  readonly out: string;
  readonly errors: string;
}

export class NodeProcesses {
  readonly dir: string;
  readonly ports: readonly LocalNode[];
  readonly #running = new Map<string, { child: ChildProcess; ended: Promise<Ended> }>();

  private constructor(dir: string, ports: readonly LocalNode[]) {
    this.dir = dir;
    this.ports = ports;
  }

  /** Reserves ports for this number of nodes. Does not create them. */
  static async make(count: number): Promise<NodeProcesses> {
    const dir = await mkdtemp(join(tmpdir(), 'rockpool-processes-'));
    await mkdir(join(dir, 'web'));
    await writeFile(join(dir, 'web', 'index.html'), '<!doctype html>\n');
    return new NodeProcesses(dir, await choosePorts(count, []));
  }

  dataDir(name: string): string {
    return join(this.dir, `node-${name}`);
  }

  peerAddress(name: string): string {
    return `127.0.0.1:${this.#portsOf(name).peerPort}`;
  }

  httpPort(name: string): number {
    return this.#portsOf(name).httpPort;
  }

  /** Runs a command and waits until it ends. */
  run(...args: readonly string[]): Promise<Ended> {
    return new Promise((resolve) => {
      execFile(process.execPath, [MAIN, ...args], (error, out, errors) => {
        const code = typeof error?.code === 'number' ? error.code : error === null ? 0 : -1;
        resolve({ code, out, errors });
      });
    });
  }

  /** Creates a join token at this node. */
  async token(name: string): Promise<string> {
    const { out } = await this.run('token', '--print', '--data', this.dataDir(name));
    return out.trim();
  }

  start(name: string, dataDir = this.dataDir(name), more: Record<string, string> = {}): void {
    const child = spawn(process.execPath, [MAIN, 'node'], {
      env: { ...process.env, ...this.#settings(name, dataDir), ...more },
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    let errors = '';
    child.stderr?.on('data', (chunk: Buffer) => {
      errors += chunk.toString();
    });
    const ended = new Promise<Ended>((resolve) => {
      child.once('close', (code) => resolve({ code: code ?? -1, out: '', errors }));
    });
    this.#running.set(name, { child, ended });
  }

  /** Kills the node and moves its data to `ghostDir`, from where a test can start it again. */
  async destroy(name: string, ghostDir: string): Promise<void> {
    await this.#end(name, 'SIGKILL');
    await rename(this.dataDir(name), ghostDir);
  }

  /** Resolves when the process ends without being stopped. */
  async ended(name: string): Promise<Ended> {
    const ended = await this.#running.get(name)!.ended;
    this.#running.delete(name);
    return ended;
  }

  status(name: string): Promise<NodeStatus> {
    return askStatus(this.dataDir(name));
  }

  async until(name: string, isSo: (status: NodeStatus) => boolean): Promise<NodeStatus> {
    return until(`node ${name} has ${isSo}`, async () => {
      const status = await this.status(name).catch(() => undefined);
      return status !== undefined && isSo(status) && status;
    });
  }

  async discard(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((name) => this.#end(name, 'SIGTERM')));
    await rm(this.dir, { recursive: true, force: true });
  }

  async #end(name: string, signal: NodeJS.Signals): Promise<void> {
    const running = this.#running.get(name);
    this.#running.delete(name);
    running?.child.kill(signal);
    await running?.ended;
  }

  #portsOf(name: string): LocalNode {
    return this.ports.find((node) => node.name === name)!;
  }

  #settings(name: string, dataDir: string): Readonly<Record<string, string>> {
    const { httpPort, peerPort } = this.#portsOf(name);
    return {
      ROCKPOOL_PUBLIC_ORIGIN: ORIGIN,
      ROCKPOOL_DATA: dataDir,
      ROCKPOOL_HTTP_PORT: String(httpPort),
      ROCKPOOL_PEER_ADDRESS: '127.0.0.1',
      ROCKPOOL_PEER_PORT: String(peerPort),
      // Tests name servers that they do not run.
      HEALTH_CHECKS: 'no',
      ROCKPOOL_STUN_PORT: '0',
      ROCKPOOL_METRICS_PORT: '0',
      ROCKPOOL_WEB_DIR: join(this.dir, 'web'),
    };
  }
}
