// Runs a node in its own process, on free loopback ports.

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { freeTcpPort, freeTcpPorts, openReverseProxy } from '@rockpool/server';
import { until } from '@rockpool/system/testing';
import { COMMAND, type CommandResult, runCommand } from './run-command.ts';

export class TestNode {
  readonly origin: string;
  #env: Readonly<Record<string, string>>;
  #child: ChildProcess;

  private constructor(origin: string, env: Readonly<Record<string, string>>) {
    this.origin = origin;
    this.#env = env;
    this.#child = spawnNode(env);
  }

  /** Starts a cluster of one node. `more`: additional settings. */
  static async start(dir: string, more: Readonly<Record<string, string>> = {}): Promise<TestNode> {
    const [http, peer] = [await freeTcpPort(), await freeTcpPort()];
    const origin = more['ROCKPOOL_PUBLIC_ORIGIN'] ?? `http://localhost:${http}`;
    const env = { ...settingsOf(dir, 'node', origin, http, peer), ...more };
    await mkdir(dir, { recursive: true });
    const created = await runCommand(['init', '--data', join(dir, 'node')], { env });
    if (created.code !== 0) throw new Error(created.errors);
    const node = new TestNode(origin, env);
    await node.#ready();
    return node;
  }

  /** Starts a cluster of three nodes behind one origin. */
  static async startThree(dir: string) {
    const [port = 0, ...ports] = await freeTcpPorts(7);
    const upstreams = ['1', '2', '3'].map((name, at) => ({
      name,
      port: ports[at] ?? 0,
      peer: ports[at + 3],
    }));
    const list = upstreams.map(({ name, peer }) => `${name}=127.0.0.1:${peer}`).join();
    const created = await runCommand(['init', '--data', dir, '--nodes', list]);
    if (created.code !== 0) throw new Error(created.errors);
    const proxy = await openReverseProxy({ port, upstreams });
    const { origin } = proxy;
    const nodes = upstreams.map(
      ({ name, port, peer }) =>
        new TestNode(origin, settingsOf(dir, `node-${name}`, origin, port, peer)),
    );
    for (const [at, node] of nodes.entries()) await node.#ready(`http://localhost:${ports[at]}`);
    for (const node of nodes) await node.#ready();
    return {
      origin,
      firstPort: ports[0] ?? 0,
      adminFragment: async () => (await nodes[0]?.adminFragment()) ?? '',
      stop: () => Promise.all([proxy.close(), ...nodes.map((node) => node.stop())]),
    };
  }

  async firstAdminLink(): Promise<string> {
    const { out } = await runCommand(['invite', '--first-admin', '--print'], { env: this.#env });
    return `${this.origin}/${out.slice(out.indexOf('#')).trim()}`;
  }

  /** The URL fragment of a new first-admin link. */
  async adminFragment(): Promise<string> {
    return new URL(await this.firstAdminLink()).hash.slice(1);
  }

  /** Runs an operator's command with the settings of this node. */
  command(...args: readonly string[]): Promise<CommandResult> {
    return runCommand(args, { env: this.#env });
  }

  /** Replaces the node by a new one, restored from a backup, at the same addresses. */
  async restore(file: string, dataDir: string): Promise<void> {
    await this.stop();
    this.#env = { ...this.#env, ROCKPOOL_DATA: dataDir };
    const peer = `127.0.0.1:${this.#env['ROCKPOOL_PEER_PORT']}`;
    const nodes = ['--nodes', `1=${peer}`];
    const restored = await this.command('restore', file, '--data', `${dataDir}-new`, ...nodes);
    if (restored.code !== 0) throw new Error(restored.errors);
    await rename(join(`${dataDir}-new`, 'node-1'), dataDir);
    this.#child = spawnNode(this.#env);
    await this.#ready();
  }

  async stop(): Promise<void> {
    const exited = new Promise((resolve) => this.#child.once('exit', resolve));
    if (this.#child.exitCode === null && this.#child.kill('SIGTERM')) await exited;
  }

  async #ready(origin = this.origin): Promise<void> {
    let last: unknown;
    await until(
      () => `the node is ready: ${last}`,
      async () => {
        const { exitCode } = this.#child;
        if (exitCode !== null) throw new Error(`the node ended with code ${exitCode}`);
        const answer = await fetch(`${origin}/readyz`).catch((error: Error) => error);
        last = answer instanceof Response ? await answer.text() : answer.cause;
        return answer instanceof Response && answer.ok;
      },
    );
  }
}

function settingsOf(dir: string, name: string, origin: string, http = 0, peer = 0) {
  return {
    ROCKPOOL_DATA: join(dir, name),
    ROCKPOOL_PUBLIC_ORIGIN: origin,
    ROCKPOOL_HTTP_PORT: String(http),
    ROCKPOOL_PEER_ADDRESS: '127.0.0.1',
    ROCKPOOL_PEER_PORT: String(peer),
    ROCKPOOL_STUN_PORT: '0',
    ROCKPOOL_METRICS_PORT: '0',
    ROCKPOOL_WEB_DIR: dir,
  };
}

/** Shows the node's errors with those of the test, and drops its log, which it writes to standard output. */
function spawnNode(env: Readonly<Record<string, string>>): ChildProcess {
  return spawn(process.execPath, [COMMAND, 'node'], {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
}
