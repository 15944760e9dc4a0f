// Runs coturn, and restarts it when it exits or when the public address has changed, as happens on home connections.

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { addressesByDns } from '../neighbours/other-machines.ts';
import { OperatorFailure } from '../operator-errors.ts';
import { replaceFile } from '../replace-file.ts';
import {
  addressLines,
  findRelayAddress,
  localAddresses,
  type RelayAddress,
} from '../turn/relay-address.ts';
import { relayConfiguration } from '../turn/relay-configuration.ts';
import type { KeyAndCertificate } from './certificate.ts';
import { isTcpPortFree, isUdpPortFree, LOOPBACK } from './free-ports.ts';

const PROGRAM = 'turnserver';
const LOOKUP_EVERY_MS = 60_000;
const RESTART_AFTER_MS = 5_000;
/** Only coturn's errors are logged. Its other lines are a long banner, or are about single clients. */
const WORTH_LOGGING = /^(?!.*(A peer IP|check_stun_auth|session \d)).*\b(error|cannot bind)/i;

export interface RelayOptions {
  readonly host: string;
  /** The public IPv4 address of this machine, if it cannot be looked up from the host name. */
  readonly address: string | undefined;
  readonly port: number;
  /** With a TLS port, `useCertificate` must be called before `start`. */
  readonly tlsPort?: number | undefined;
  readonly secret: string;
  say(words: string): void;
}

export class Relay {
  readonly #options: RelayOptions;
  readonly #dir = mkdtempSync(join(tmpdir(), 'rockpool-relay-'));
  #address: RelayAddress | undefined;
  #child: ChildProcess | undefined;
  #lookups: NodeJS.Timeout | undefined;
  #restart: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(options: RelayOptions) {
    this.#options = options;
  }

  /** Rejects with an OperatorFailure. */
  async start(): Promise<void> {
    const { host, port, tlsPort, secret } = this.#options;
    if (spawnSync(PROGRAM, ['--version']).error !== undefined)
      throw new OperatorFailure('RELAY_NO_COTURN', `The relay needs ${PROGRAM}. Install coturn.`);
    // The ports are checked first, because coturn would share a port with another coturn, and each process would get
    // some of the clients.
    for (const each of new Set([port, tlsPort ?? port])) {
      if ((await isTcpPortFree(each, LOOPBACK)) && (await isUdpPortFree(each))) continue;
      const words = `The relay cannot listen on port ${each}. Stop the program that has it, or choose another port (docs/operating/relay-and-stun.md).`;
      throw new OperatorFailure('RELAY_PORT_IN_USE', words);
    }
    const pem = join(this.#dir, 'tls.pem');
    const tls = tlsPort === undefined ? undefined : { port: tlsPort, pem };
    const configuration = relayConfiguration(host, secret, { port }, tls);
    replaceFile(join(this.#dir, 'turnserver.conf'), configuration);
    this.#address = await findRelayAddress((await this.#lookUp()) ?? []);
    this.#run();
    this.#lookups = setInterval(() => void this.#followAddress(), LOOKUP_EVERY_MS);
  }

  useCertificate({ key, cert }: KeyAndCertificate): void {
    replaceFile(join(this.#dir, 'tls.pem'), `${key}\n${cert}\n`);
    this.#child?.kill('SIGUSR2');
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    clearInterval(this.#lookups);
    clearTimeout(this.#restart);
    const child = this.#child;
    // Coturn is killed at once, because it has no state to save.
    if (child) await new Promise((resolve) => child.once('close', resolve).kill('SIGKILL'));
    rmSync(this.#dir, { recursive: true, force: true });
  }

  /** Resolves to undefined while DNS fails, so that the relay keeps its current address. */
  async #lookUp(): Promise<readonly string[] | undefined> {
    const { host, address } = this.#options;
    return address === undefined ? addressesByDns(host).catch(() => undefined) : [address];
  }

  async #followAddress(): Promise<void> {
    const named = await this.#lookUp();
    const address = named && (await findRelayAddress(named));
    if (!address || addressLines(address).join() === addressLines(this.#address).join()) return;
    this.#address = address;
    this.#options.say('The public address has changed.');
    this.#child?.kill('SIGKILL');
  }

  #run(): void {
    const { say } = this.#options;
    const lines = ['log-file=stdout', 'pidfile=relay.pid', 'userdb=relay.db'];
    // On a machine that has only loopback addresses, coturn starts only if it is told to listen on loopback.
    if (localAddresses().every((it) => /^(127\.|::1$|fe80:)/.test(it)))
      lines.push(`listening-ip=${LOOPBACK}`);
    const args = [...lines, ...addressLines(this.#address)].map((line) => `--${line}`);
    const child = spawn(PROGRAM, ['-c', join(this.#dir, 'turnserver.conf'), ...args], {
      cwd: this.#dir,
      // Coturn gets only PATH, because the other variables contain secrets.
      env: { PATH: process.env['PATH'] },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#child = child;
    for (const stream of [child.stdout, child.stderr])
      createInterface(stream).on('line', (line) => {
        if (WORTH_LOGGING.test(line)) say(`relay: ${line}`);
      });
    child.on('error', ({ message }) => say(`relay: ${message}`));
    child.once('close', (code, signal) => {
      this.#child = undefined;
      if (this.#isStopped) return;
      say(`relay  stopped (${signal ?? `exit code ${code}`}), restarting soon`);
      this.#restart = setTimeout(() => this.#run(), RESTART_AFTER_MS);
    });
    const where =
      this.#address?.public ??
      'no public address is known, so it connects only devices that both use it (docs/operating/relay-and-stun.md)';
    say(`relay  pid ${child.pid}  ${where}`);
  }
}
