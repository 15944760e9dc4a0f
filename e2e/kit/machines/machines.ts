// Machines for one cluster, each with a container engine of its own, and people with browsers in the same network.
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommand } from '@rockpool/desktop/testing';
import { Namespaces } from '../chaos/namespaces.ts';
import type { Route } from '../chaos/test-network.ts';
import { keyHash } from '../deployment/deployment.ts';
import { caddyImage, LabEngine } from '../deployment/lab-engine.ts';
import { run } from '../deployment/operator.ts';
import { blockOf, inlineOf, type Placeholders, settingsOf } from '../deployment/page-commands.ts';
import { NetworkNamespaces } from '../network/network-namespaces.ts';
import type { Servers } from '../servers/servers.ts';
import { waitUntil } from '../waiting.ts';
import { INTERNET_PROGRAMS, Internet } from './internet.ts';
import { Machine } from './machine.ts';

const HOST = 'pool.test';
const PAGE = 'docs/operating/other-ways.md';
const COMMON_PAGE = 'docs/operating/machines.md';
const SERVES_TIMEOUT_MS = 180_000;
const PURPOSE = 'machines';
const LAST_LOG_LINES = '30';

const OVERRIDE = 'docker-compose.override.yml';

/** Lets the containers trust the authority of the test, and the test set their clock. */
const TRUST = `services:
  front-door:
    environment: { SSL_CERT_FILE: /etc/caddy/authority.crt }
    volumes: ["./authority.crt:/etc/caddy/authority.crt:ro"]
  node-1: &clock
    environment: { NODE_OPTIONS: --import=/clock/main.mts }
    volumes: ["./clock:/clock:ro"]
  node-2: *clock
  node-3: *clock
`;
const NEIGHBOURS_TRUST = `services:
  neighbours: &trust
    environment: { NODE_EXTRA_CA_CERTS: /authority.crt }
    volumes: ["./authority.crt:/authority.crt:ro"]
  mailbox: *trust
`;

export class Machines implements Servers {
  readonly all: readonly Machine[];
  /** The numbers of the machines that belong to the cluster. */
  readonly members = [0];
  readonly enter: readonly string[];
  readonly trustedKeys: readonly string[];
  readonly #network: Namespaces;
  readonly #internet: Internet;
  readonly #directory: string;

  private constructor(
    all: readonly Machine[],
    network: Namespaces,
    internet: Internet,
    directory: string,
  ) {
    this.all = all;
    this.#network = network;
    this.#internet = internet;
    this.#directory = directory;
    this.enter = internet.enter;
    this.trustedKeys = internet.certificates.map(keyHash);
  }

  static async missingRequirement(): Promise<string | undefined> {
    return (
      (await LabEngine.missingRequirement()) ??
      (await NetworkNamespaces.missingRequirement(INTERNET_PROGRAMS))
    );
  }

  /** Makes the images, and machines with an engine that has them. Only one test at a time can have machines. */
  static async build(count: number): Promise<Machines> {
    const lab = await LabEngine.start();
    const directory = join(lab.directory, PURPOSE);
    const images = join(directory, 'images.tar');
    try {
      await rm(directory, { recursive: true, force: true });
      await mkdir(directory);
      await lab.configure({ ROCKPOOL_HOST: HOST });
      await lab.compose('build');
      await lab.docker('save', '--output', images, 'rockpool', 'rockpool-relay', caddyImage());
    } finally {
      await lab.stopUnlessItRan();
    }
    // The last namespace has the browsers, DNS and the authority.
    const network = await Namespaces.make(count + 1, PURPOSE);
    try {
      const nameServer = network.addressOf(count);
      const internet = new Internet({
        address: nameServer,
        directory: join(directory, 'internet'),
        enter: network.enter(count),
      });
      await internet.start();
      const machines = Array.from({ length: count }, (_, at) => {
        const [address, enter] = [network.addressOf(at), network.enter(at)];
        return new Machine({
          lab,
          address,
          enter,
          nameServer,
          directory: join(directory, `${at + 1}`),
        });
      });
      for (const machine of machines) {
        await machine.build(images);
        await useAuthority(machine, internet);
      }
      await rm(images);
      return new Machines(machines, network, internet, directory);
    } catch (error) {
      await network.remove();
      throw error;
    }
  }

  get authorityPath(): string {
    return this.#internet.rootPath;
  }

  /** docs/operating/other-ways.md: one machine with three nodes. */
  async start(): Promise<void> {
    await this.#name(HOST, 0);
    await this.all[0]!.compose('up', '--detach');
    await this.all[0]!.becomesReady();
    await this.serves(0);
  }

  /** The same, and open to other machines from the start. */
  async startAsFirst(): Promise<void> {
    await this.#configureAsFirst();
    await this.start();
  }

  /** Creates the link for an administrator's account. */
  firstAdminLink(): Promise<string> {
    return this.#asked.rockpool('invite', '--first-admin', '--print');
  }

  /** Lets the first machine work with others. */
  async openToOthers(): Promise<void> {
    await this.#configureAsFirst();
    await this.all[0]!.paste(inlineOf(PAGE, 'to the other machines only, then run'));
  }

  /** Adds a machine with one node. There is no certificate before DNS names it. */
  async join(machine: number): Promise<void> {
    const peers = [...this.members];
    this.members.push(machine);
    await this.#name(HOST, ...this.members);
    const shown = await this.#asked.paste(inlineOf(PAGE, '3. Print the'));
    await this.#configure(machine, '4. The new machine', {
      'pool.example.org': HOST,
      '198.51.100.2': this.#network.addressOf(machine),
      '198.51.100.1,198.51.100.3': peers.map((at) => this.#network.addressOf(at)).join(),
      '=SECRET': `=${/^\S{40,}$/m.exec(shown)?.[0]}`,
    });
    await this.all[machine]!.paste(inlineOf(PAGE, 'and this `.env`. Then run'));
    await this.all[machine]!.becomesReady();
    await this.serves(machine);
  }

  /** The node of a further machine loses its volume, and is started again. */
  async loseVolume(machine: number): Promise<void> {
    await this.all[machine]!.compose('rm', '--stop', '--force', 'node-1', 'init');
    await this.all[machine]!.paste('docker volume rm rockpool-node-1; docker compose up --detach');
    await this.areReady();
  }

  /** Starts the mailbox on one machine, and lets the present others lead to it. */
  async placeMailbox(place: number): Promise<void> {
    const elsewhere = { ROCKPOOL_MAILBOX_MACHINE: this.#network.addressOf(place) };
    for (const machine of this.members) {
      await this.all[machine]!.configure(
        machine === place ? { ROCKPOOL_MAILBOX: 'yes' } : elsewhere,
      );
      await this.all[machine]!.apply();
    }
    for (const machine of this.members) await this.serves(machine, HOST, '/mailbox');
  }

  /** Gives each present machine a mailbox. The first of them has the mail. */
  async addStandbys(machines: readonly number[]): Promise<void> {
    for (const machine of machines.map((at) => this.all[at]!)) {
      await machine.paste("sed --in-place '/^COMPOSE_FILE=/s/$/:standby.yml/' .env");
      await machine.configure({ ROCKPOOL_MAILBOX: 'yes', ROCKPOOL_MAILBOX_MACHINE: undefined });
      await machine.apply();
    }
  }

  /** Takes a machine with these nodes out of the cluster for good. */
  async retire(machine: number, nodes: readonly string[]): Promise<void> {
    this.members.splice(this.members.indexOf(machine), 1);
    await this.#name(HOST, ...this.members);
    for (const node of nodes) await this.#asked.rockpool('remove', node);
    await this.all[machine]!.paste(inlineOf(COMMON_PAGE, 'On the old machine'));
  }

  /** Loses all machines but one for good, and recovers the cluster there. */
  async recoverOn(machine: number, host: string): Promise<void> {
    for (const lost of this.members.splice(0, this.members.length, machine)) {
      if (lost !== machine) await this.all[lost]!.compose('kill');
    }
    for (const name of [HOST, host]) await this.#name(name, machine);
    await this.#asked.paste(blockOf(PAGE, '**All but one:**'), { confirms: true });
    await this.areReady();
  }

  /** Moves one machine to another host name, after those that joined before it. */
  async rename(machine: number, host: string): Promise<void> {
    await this.#name(host, ...this.members.filter((other) => other <= machine));
    const names = { 'pool.example.net': host, 'pool.example.org': HOST };
    await this.all[machine]!.configure(
      settingsOf(blockOf(COMMON_PAGE, '## Move to another', names)),
    );
    await this.all[machine]!.apply();
    for (const name of [HOST, host]) await this.serves(machine, name);
  }

  /** Resolves to a function that brings the power back, and waits until all machines serve. */
  async losePower(): Promise<() => Promise<void>> {
    await this.#each((machine) => machine.losePower());
    return async () => {
      await this.#each((machine) => machine.powerOn());
      await this.areReady();
    };
  }

  async areReady(): Promise<void> {
    for (const machine of this.members) await this.serves(machine, HOST, '/n/1/readyz');
  }

  memoryMiB(): Promise<readonly number[]> {
    return this.#each((machine) => machine.memoryMiB());
  }

  #each<Result>(run: (machine: Machine) => Promise<Result>): Promise<Result[]> {
    return Promise.all(this.members.map((at) => run(this.all[at]!)));
  }

  /** The machine on which the operator types commands. */
  get #asked(): Machine {
    return this.all[this.members[0]!]!;
  }

  #configureAsFirst(): Promise<void> {
    return this.#configure(0, '1. On the first', { '198.51.100.1': this.#network.addressOf(0) });
  }

  /** Writes the lines that the page has after these words, and names the files of the test last. */
  async #configure(machine: number, words: string, own: Placeholders): Promise<void> {
    const settings = settingsOf(blockOf(PAGE, words, own));
    const files = `${settings['COMPOSE_FILE']}:neighbours-test.yml:${OVERRIDE}`;
    await this.all[machine]!.configure({ ...settings, COMPOSE_FILE: files });
  }

  /** Names the machines with these numbers in DNS. */
  #name(host: string, ...machines: readonly number[]): Promise<void> {
    return this.#internet.name(
      host,
      machines.map((at) => this.#network.addressOf(at)),
    );
  }

  /** Loses all packets on these routes, and on no other. */
  cut(routes: readonly Route[]): Promise<void> {
    return this.#network.blockOnly(routes);
  }

  /** Loses all packets from and to a machine. */
  cutOff(machine: number): Promise<void> {
    const others = [...this.all.keys(), this.all.length].filter((other) => other !== machine);
    return this.cut(others.flatMap((other) => bothWays(machine, other)));
  }

  /** Loses all packets between two machines, which both still reach the third one. */
  separate(one: number, other: number): Promise<void> {
    return this.cut(bothWays(one, other));
  }

  /** Waits until one machine serves a path, with a valid certificate. */
  async serves(machine: number, host = HOST, path = '/'): Promise<void> {
    const address = this.#network.addressOf(machine);
    const [command = '', ...args] = [
      ...this.enter,
      ...['curl', '--silent', '--show-error', '--max-time', '15', '--output', '/dev/null'],
      ...['--cacert', this.#internet.rootPath, '--resolve', `${host}:443:${address}`],
      ...['--write-out', '%{http_code}', `https://${host}${path}`],
    ];
    await waitUntil(`machine ${machine + 1} serves ${host}${path}`, SERVES_TIMEOUT_MS, async () => {
      return (await run(command, args, process.env).catch(String)) === '200';
    });
  }

  /** Whether a machine answers STUN requests. */
  async answersStun(machine: number): Promise<boolean> {
    const url = `stun:${this.#network.addressOf(machine)}:3478`;
    const args = ['doctor', '--network', '--stun', url, '--json'];
    const { out } = await runCommand(args, { enter: this.enter });
    return JSON.parse(out).servers[0].answered === true;
  }

  async lastWords(): Promise<string> {
    const logs = this.all.map(async (machine) => {
      const lines = machine.compose('logs', '--no-color', '--tail', LAST_LOG_LINES);
      return `${machine.address}:\n${await lines.catch(String)}`;
    });
    return (await Promise.all(logs)).join('\n');
  }

  async discard(): Promise<void> {
    try {
      await Promise.all(this.all.map((machine) => machine.remove()));
    } finally {
      await this.#network.remove();
    }
    await rm(this.#directory, { recursive: true });
  }
}

function bothWays(one: number, other: number): readonly Route[] {
  return [
    { from: one, to: other },
    { from: other, to: one },
  ];
}

/** Certificates come from the test's authority instead of Let's Encrypt. */
async function useAuthority({ deploy }: Machine, internet: Internet): Promise<void> {
  await writeFile(join(deploy, 'authority.crt'), await readFile(internet.rootPath));
  await writeFile(join(deploy, OVERRIDE), TRUST);
  await writeFile(join(deploy, 'neighbours-test.yml'), NEIGHBOURS_TRUST);
  const path = join(deploy, 'Caddyfile');
  const options = `{\n\tacme_ca ${internet.directoryUrl}\n\tacme_ca_root /etc/caddy/authority.crt\n`;
  await writeFile(path, (await readFile(path, 'utf8')).replace('{\n', options));
}
