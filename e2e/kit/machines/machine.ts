// One machine of a cluster: a container engine in a network namespace, and a copy of deploy/ that an operator would have
// there. Its processes have a process namespace of their own, so that they can end all at once, as without power.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, open, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { LabEngine } from '../deployment/lab-engine.ts';
import { Operator, run } from '../deployment/operator.ts';
import { waitUntil } from '../waiting.ts';

const ENGINE_TIMEOUT_MS = 60_000;
const READY_TIMEOUT_MS = 120_000;
/** Every thread has read of a jump of the clock by then. */
const CLOCK_JUMPS_AFTER_MS = 1_500;
const SLOW_LINK = ['tbf', 'rate', '128kbit', 'burst', '3kb', 'latency', '1s'];

// `ip netns exec` hides the control groups of the machine, so the engine returns to the mounts of this process. What it
// keeps in memory about running containers is gone with its mounts.
const START = `mount --bind "$1/resolv.conf" /etc/resolv.conf && mount -t tmpfs tmpfs "$1/running" &&
exec dockerd --host "unix://$1/docker.sock" --data-root "$1/data" --exec-root "$1/running" --pidfile "$1/running/pid"`;
const UNSHARE = ['unshare', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

export interface MachineOptions {
  /** Where the files and the tools come from. */
  readonly lab: LabEngine;
  readonly address: string;
  readonly directory: string;
  /** Arguments before a command that run it in the machine's network namespace. */
  readonly enter: readonly string[];
  /** The address of a DNS server. */
  readonly nameServer: string;
}

export class Machine extends Operator {
  readonly address: string;
  readonly #options: MachineOptions;
  #engine: ChildProcess | undefined;

  constructor(options: MachineOptions) {
    const { directory, lab } = options;
    super(join(directory, 'deploy'), {
      ...lab.environment,
      DOCKER_HOST: `unix://${directory}/docker.sock`,
    });
    this.address = options.address;
    this.#options = options;
  }

  /** Starts an engine with these images. */
  async build(imagesArchive: string): Promise<void> {
    const { directory, nameServer, lab } = this.#options;
    await mkdir(join(directory, 'running'), { recursive: true });
    await writeFile(join(directory, 'resolv.conf'), `nameserver ${nameServer}\n`);
    await cp(lab.deploy, this.deploy, { recursive: true });
    await cp(
      join(import.meta.dirname, 'machine-clock-main.ts'),
      join(this.deploy, 'clock/main.mts'),
    );
    await writeFile(join(this.deploy, 'clock/shift'), '');
    await this.powerOn();
    await this.docker('load', '--input', imagesArchive);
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
      return run('docker', ['info'], this.env).then(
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
    await run('pkill', ['--signal', 'KILL', '--parent', `${engine.pid}`], this.env);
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
    await run(command, [...args, 'add', ...link, ...SLOW_LINK], this.env);
    return () => run(command, [...args, 'delete', ...link], this.env);
  }

  /** Resident memory of node 1. */
  async memoryMiB(): Promise<number> {
    const status = await this.compose('exec', '-T', 'node-1', 'cat', '/proc/1/status');
    return Math.round(Number(/VmRSS:\s*(\d+)/.exec(status)?.[1]) / 1024);
  }

  /** Removes the containers, and with them their control groups, which would outlive the engine. */
  async remove(): Promise<void> {
    const containers = await run('docker', ['ps', '--all', '--quiet'], this.env);
    if (containers !== '') {
      await run('docker', ['rm', '--force', ...containers.split('\n')], this.env);
    }
    await this.losePower();
  }

  async becomesReady(): Promise<void> {
    await waitUntil(`node 1 of ${this.address} is ready`, READY_TIMEOUT_MS, () => {
      return this.rockpool('status').then(
        () => true,
        () => false,
      );
    });
  }

  /** Runs a command of Rockpool in the container of node 1. */
  rockpool(...args: readonly string[]): Promise<string> {
    return this.compose('exec', '-T', 'node-1', 'rockpool', ...args);
  }
}
