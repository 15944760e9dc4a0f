// Three machines that run `rockpool up` as the container does, but without Docker, and with a certificate of their own.
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buildWebClient } from '@rockpool/server';
import { keyHash } from '../deployment/deployment.ts';
import { run } from '../deployment/operator.ts';
import { INTERNET, type NatLab } from '../nat/nat-lab.ts';
import { OutputLog } from '../servers/output-log.ts';
import type { Servers } from '../servers/servers.ts';
import { Internet } from './internet.ts';
import { ADDRESSES, GATEWAY, HOST, namespaceOf, setPlugged } from './public-network.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const READY_TIMEOUT_MS = 180_000;

export class AllInOneMachines implements Servers {
  trustedKeys: readonly string[] = [];
  readonly #lab: NatLab;
  readonly #internet: Internet;
  readonly #directory: string;
  readonly #env: NodeJS.ProcessEnv;
  readonly #running = new Map<number, { readonly child: ChildProcess; readonly log: OutputLog }>();

  constructor(lab: NatLab, directory: string, settings: NodeJS.ProcessEnv) {
    this.#lab = lab;
    this.#internet = new Internet({
      address: GATEWAY,
      directory,
      enter: lab.spaces.enter(INTERNET),
    });
    this.#directory = directory;
    this.#env = {
      ...process.env,
      ...settings,
      ROCKPOOL_ALL_IN_ONE: 'yes',
      ROCKPOOL_HOST: HOST,
      ROCKPOOL_CLUSTER_NODES: ADDRESSES.join(),
      ROCKPOOL_CLUSTER_SECRET: randomBytes(32).toString('hex'),
      ROCKPOOL_CERTIFICATE: directory,
      NODE_EXTRA_CA_CERTS: join(directory, 'tls.crt'),
      TMPDIR: directory,
    };
  }

  async start(): Promise<void> {
    const directory = this.#directory;
    const request = `req -x509 -newkey rsa:2048 -nodes -days 90 -keyout tls.key -out tls.crt -subj /CN=${HOST} -addext subjectAltName=DNS:${HOST}`;
    await run('openssl', request.split(' '), process.env, { cwd: directory });
    this.trustedKeys = [keyHash(await readFile(join(directory, 'tls.crt'), 'utf8'))];
    await this.#internet.name(HOST, ADDRESSES);
    await this.#internet.start();
    await buildWebClient(ROOT, () => {});
    await Promise.all([...ADDRESSES.map((_, at) => this.powerOn(at)), this.rockpool(0, 'form')]);
  }

  /** Arguments before a command that run it in a namespace that knows the host name. */
  enterWithName(namespace: string): readonly string[] {
    return this.#internet.withDns(this.#lab.spaces.enter(namespace));
  }

  /** Resolves when it is ready. */
  async powerOn(machine: number): Promise<void> {
    await setPlugged(this.#lab, machine, true);
    const child = spawn('env', this.#line(machine, ['up']), { env: this.#env, detached: true });
    const log = new OutputLog(child);
    this.#running.set(machine, { child, log });
    await log.waitFor((text) => /Rockpool is ready at/.exec(text), READY_TIMEOUT_MS);
  }

  async losePower(machine: number): Promise<void> {
    await setPlugged(this.#lab, machine, false);
    const { child } = this.#running.get(machine) ?? {};
    if (child?.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
    process.kill(-child.pid, 'SIGKILL');
    await once(child, 'close');
  }

  rockpool(machine: number, ...args: readonly string[]): Promise<string> {
    return run('env', this.#line(machine, args), this.#env);
  }

  async lastWords(): Promise<string> {
    return [...this.#running].map(([at, { log }]) => `${ADDRESSES[at]}:\n${log.tail()}`).join('\n');
  }

  async discard(): Promise<void> {
    for (const machine of this.#running.keys()) await this.losePower(machine);
  }

  #line(machine: number, args: readonly string[]): readonly string[] {
    return [
      `ROCKPOOL_DATA=${join(this.#directory, namespaceOf(machine))}`,
      ...this.enterWithName(namespaceOf(machine)),
      ...[process.execPath, join(ROOT, 'bin', 'rockpool.cjs'), ...args],
    ];
  }
}
