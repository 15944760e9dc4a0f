// What machines need of the internet, in a network namespace: a DNS server for their host name, and an authority that
// confirms the name by ACME, as Let's Encrypt does.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, open, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NeededProgram } from '../network/network-namespaces.ts';
import { waitUntil } from '../waiting.ts';

const AUTHORITY = 'acme.test';
const STARTED_TIMEOUT_MS = 30_000;
const CADDYFILE = `{
	skip_install_trust
	admin off
}
https://${AUTHORITY} {
	tls internal
	acme_server
}
`;

export const INTERNET_PROGRAMS: readonly NeededProgram[] = [
  { program: 'dnsmasq', from: 'dnsmasq-base' },
  { program: 'caddy', from: 'caddy' },
  { program: 'curl', from: 'curl' },
];

interface InternetOptions {
  readonly address: string;
  readonly directory: string;
  readonly enter: readonly string[];
}

export class Internet {
  readonly directoryUrl = `https://${AUTHORITY}/acme/local/directory`;
  /** Arguments before a command that run it in the namespace, with its DNS server. */
  readonly enter: readonly string[];
  /** The certificates of the authority. */
  certificates: readonly string[] = [];
  readonly #options: InternetOptions;
  readonly #addresses = new Map<string, readonly string[]>();
  #dns: ChildProcess | undefined;

  constructor(options: InternetOptions) {
    this.#options = options;
    this.enter = this.withDns(options.enter);
  }

  /** Arguments before a command that run it in any namespace with this DNS server. */
  withDns(enter: readonly string[]): readonly string[] {
    const resolve = `mount --bind '${join(this.#options.directory, 'resolv.conf')}' /etc/resolv.conf && exec "$@"`;
    return [...enter, 'sh', '-c', resolve, 'sh'];
  }

  get rootPath(): string {
    return this.#certificate('root');
  }

  /** The processes end with the namespace. */
  async start(): Promise<void> {
    const { address, directory } = this.#options;
    await mkdir(directory, { recursive: true });
    await writeFile(join(directory, 'resolv.conf'), `nameserver ${address}\n`);
    await writeFile(join(directory, 'Caddyfile'), CADDYFILE);
    await this.name(AUTHORITY, [address]);
    this.#dns = await this.#spawn([
      ...['dnsmasq', '--keep-in-foreground', '--user=root', '--pid-file', '--conf-file=/dev/null'],
      ...['--no-resolv', '--no-hosts', `--addn-hosts=${this.#names}`, '--local=/test/internal/'],
      ...['--bind-interfaces', `--listen-address=${address}`],
    ]);
    const config = ['--config', join(directory, 'Caddyfile'), '--adapter', 'caddyfile'];
    await this.#spawn(['env', `XDG_DATA_HOME=${directory}`, 'caddy', 'run', ...config]);
    const read = () => {
      const paths = ['root', 'intermediate'].map((name) => this.#certificate(name));
      return Promise.all(paths.map((path) => readFile(path, 'utf8')));
    };
    await waitUntil('the authority has its certificates', STARTED_TIMEOUT_MS, async () => {
      this.certificates = await read().catch(() => []);
      return this.certificates.length > 0;
    });
  }

  /** Gives a host name these addresses. */
  async name(host: string, addresses: readonly string[]): Promise<void> {
    this.#addresses.set(host, addresses);
    const lines = [...this.#addresses].flatMap(([name, all]) =>
      all.map((one) => `${one} ${name}\n`),
    );
    await writeFile(this.#names, lines.join(''));
    this.#dns?.kill('SIGHUP');
  }

  get #names(): string {
    return join(this.#options.directory, 'names');
  }

  #certificate(name: string): string {
    return join(this.#options.directory, 'caddy/pki/authorities/local', `${name}.crt`);
  }

  async #spawn(program: readonly string[]): Promise<ChildProcess> {
    const [command = '', ...args] = [...this.enter, ...program];
    const log = await open(join(this.#options.directory, 'log'), 'a');
    const child = spawn(command, args, { stdio: ['ignore', log.fd, log.fd] });
    await once(child, 'spawn');
    await log.close();
    return child;
  }
}
