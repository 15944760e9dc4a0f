// One machine of a cluster: a container engine in a network namespace, and a copy of deploy/ that an operator would have
// there. Its processes have a process namespace of their own, so that they can end all at once, as without power.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, open, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { waitUntil } from '../deployment.ts';
import { DEPLOY, run } from '../lab-engine.ts';

const ENGINE_TIMEOUT_MS = 60_000;
const READY_TIMEOUT_MS = 120_000;
const COMPOSE_TIMEOUT_MS = 200_000;
/** Every thread has read of a jump of the clock by then. */
const CLOCK_JUMPS_AFTER_MS = 1_500;
const SLOW_LINK = ['tbf', 'rate', '128kbit', 'burst', '3kb', 'latency', '1s'];
const APPLY_TIMEOUT_MS = 280_000;

// `ip netns exec` hides the control groups of the machine, so the engine returns to the mounts of this process. What it
// keeps in memory about running containers is gone with its mounts.
const START = `mount --bind "$1/resolv.conf" /etc/resolv.conf && mount -t tmpfs tmpfs "$1/running" &&
exec dockerd --host "unix://$1/docker.sock" --data-root "$1/data" --exec-root "$1/running" --pidfile "$1/running/pid"`;
const UNSHARE = ['unshare', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

export interface MachineOptions {
  readonly address: string;
  readonly directory: string;
  /** Arguments before a command that run it in the machine's network namespace. */
  readonly enter: readonly string[];
  /** The address of a DNS server. */
  readonly nameServer: string;
}

export class Machine {
  readonly address: string;
  /** The copy of deploy/. */
  readonly deploy: string;
  readonly #options: MachineOptions;
  readonly #env: NodeJS.ProcessEnv;
  readonly #settings: Record<string, string> = {};
  #engine: ChildProcess | undefined;

  constructor(options: MachineOptions) {
    this.address = options.address;
    this.deploy = join(options.directory, 'deploy');
    this.#options = options;
    const { ROCKPOOL_HOST: _, ...env } = process.env;
    this.#env = { ...env, DOCKER_HOST: `unix://${options.directory}/docker.sock` };
  }

  /** Starts an engine with these images. */
  async build(imagesArchive: string): Promise<void> {
    const { directory, nameServer } = this.#options;
    await mkdir(join(directory, 'running'), { recursive: true });
    await writeFile(join(directory, 'resolv.conf'), `nameserver ${nameServer}\n`);
    await cp(DEPLOY, this.deploy, { recursive: true });
    await cp(
      join(import.meta.dirname, 'machine-clock-main.ts'),
      join(this.deploy, 'clock/main.mts'),
    );
    await writeFile(join(this.deploy, 'clock/shift'), '');
    await this.powerOn();
    await run('docker', ['load', '--input', imagesArchive], this.#env, COMPOSE_TIMEOUT_MS);
  }

  /** Starts the engine, which starts the containers that ran before. */
  async powerOn(): Promise<void> {
    const { directory, enter } = this.#options;
    const log = await open(join(directory, 'engine.log'), 'a');
    const [command = '', ...args] = [
      ...enter,
      ...['nsenter', `--mount=/proc/${process.pid}/ns/mnt`],
      ...[...UNSHARE, 'sh', '-c', START, 'sh', directory],
    ];
    this.#engine = spawn(command, args, { stdio: ['ignore', log.fd, log.fd] });
    await once(this.#engine, 'spawn');
    await log.close();
    await waitUntil(`the engine of ${this.address} runs`, ENGINE_TIMEOUT_MS, () => {
      return run('docker', ['info'], this.#env).then(
        () => true,
        () => false,
      );
    });
  }

  /** Ends all processes of the machine at once. */
  async losePower(): Promise<void> {
    const engine = this.#engine;
    if (engine?.pid === undefined || engine.exitCode !== null || engine.signalCode !== null) return;
    const ended = once(engine, 'exit');
    // The kernel ends all processes of a process namespace with its first, the engine.
    await run('pkill', ['--signal', 'KILL', '--parent', `${engine.pid}`], this.#env);
    await ended;
  }

  /** Sets the clock of the nodes wrong. Resolves to a function that sets it right. */
  async shiftClock(byMs: number): Promise<() => Promise<void>> {
    const path = join(this.deploy, 'clock/shift');
    const jump = async (beforeMs: number, afterMs: number) => {
      await writeFile(`${path}.new`, `${beforeMs} ${Date.now() + CLOCK_JUMPS_AFTER_MS} ${afterMs}`);
      await rename(`${path}.new`, path);
      await pause(CLOCK_JUMPS_AFTER_MS);
    };
    await jump(0, byMs);
    return () => jump(byMs, 0);
  }

  /** Limits what the machine can send. Resolves to a function that lifts the limit. */
  async slowDown(): Promise<() => Promise<unknown>> {
    const [command = '', ...args] = [...this.#options.enter, 'tc', 'qdisc'];
    const link = ['dev', 'eth0', 'root'];
    await run(command, [...args, 'add', ...link, ...SLOW_LINK], this.#env);
    return () => run(command, [...args, 'delete', ...link], this.#env);
  }

  /** Resident memory of node 1. */
  async memoryMiB(): Promise<number> {
    const status = await this.compose('exec', '-T', 'node-1', 'cat', '/proc/1/status');
    return Math.round(Number(/VmRSS:\s*(\d+)/.exec(status)?.[1]) / 1024);
  }

  /** Removes the containers, and with them their control groups, which would outlive the engine. */
  async remove(): Promise<void> {
    const containers = await run('docker', ['ps', '--all', '--quiet'], this.#env);
    if (containers !== '') {
      await run('docker', ['rm', '--force', ...containers.split('\n')], this.#env);
    }
    await this.losePower();
  }

  /** Adds to the operator's settings, or changes them. */
  async configure(settings: Readonly<Record<string, string>>): Promise<void> {
    const lines = Object.entries(Object.assign(this.#settings, settings)).map(
      ([name, value]) => `${name}=${value}\n`,
    );
    await writeFile(join(this.deploy, '.env'), lines.join(''));
  }

  /** Starts all services, and waits until node 1 is ready. */
  async up(): Promise<void> {
    await this.compose('up', '--detach');
    await this.becomesReady();
  }

  async becomesReady(): Promise<void> {
    await waitUntil(`node 1 of ${this.address} is ready`, READY_TIMEOUT_MS, () => {
      return this.rockpool('status').then(
        () => true,
        () => false,
      );
    });
  }

  compose(...args: readonly string[]): Promise<string> {
    return run('docker-compose', args, this.#env, COMPOSE_TIMEOUT_MS, this.deploy);
  }

  /** Runs a command of Rockpool in the container of node 1. */
  rockpool(...args: readonly string[]): Promise<string> {
    return this.compose('exec', '-T', 'node-1', 'rockpool', ...args);
  }

  async apply(): Promise<void> {
    await run(join(this.deploy, 'apply'), [], this.#env, APPLY_TIMEOUT_MS);
  }
}
