// The TLS certificate of `rockpool up --host NAME`: obtained from an ACME authority (RFC 8555, challenge HTTP-01), kept in the data
// directory and renewed.

import { X509Certificate } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import { renameSync } from '@rockpool/system/files';
import { OperatorFailure } from '../operator-errors.ts';

const RENEWAL_CHECK_MS = 3600 * 1000;
/** The share of its lifetime that a certificate has left when it is renewed, as Let's Encrypt recommends. */
const RENEWAL_SHARE = 1 / 3;
/** The authority is asked for its answer for about a minute. */
const POLLING = { backoffAttempts: 15, backoffMin: 1000, backoffMax: 5000 };
/** The words of acme-client. */
const STILL_PENDING = 'Operation is pending or processing';
/** The pause triples, because Let's Encrypt allows five failures an hour. */
const RETRY_MS = { first: 30_000, max: 1_800_000 };
const CHALLENGE_PATH = '/.well-known/acme-challenge/';

export interface CertificateOptions {
  readonly host: string;
  /** Further names that it certifies. */
  readonly formerHosts?: readonly string[];
  /** URL of the authority's ACME directory. */
  readonly authority: string;
  readonly dataDir: string;
  say(words: string): void;
}

export interface KeyAndCertificate {
  readonly key: string;
  readonly cert: string;
}

export class Certificate {
  readonly #options: CertificateOptions;
  readonly #directory: string;
  /** What the authority expects at each path. */
  readonly #answers = new Map<string, string>();
  readonly #hosts: string[];
  #timer: NodeJS.Timeout | undefined;

  constructor(options: CertificateOptions) {
    this.#options = options;
    this.#hosts = [options.host, ...(options.formerHosts ?? [])];
    this.#directory = join(options.dataDir, 'certificate');
  }

  /** Answers on port 80: the authority gets what it expects, everybody else is sent to HTTPS. */
  readonly serve: RequestListener = (request, response) => {
    const path = request.url ?? '/';
    const answer = this.#answers.get(path);
    if (answer !== undefined) response.end(answer);
    else {
      const location = `https://${this.#options.host}/${path.replace(/^\/+/, '')}`;
      response.writeHead(308, { location, 'content-length': 0 }).end();
    }
  };

  /** Calls `use` with the certificate, and again after each renewal. Rejects with an OperatorFailure if there is none. */
  async open(use: (certificate: KeyAndCertificate) => void): Promise<void> {
    const { host, authority, say } = this.#options;
    if (this.#isDue(Date.now(), 0)) {
      say(`Getting a certificate for ${host} …`);
      try {
        await this.#obtain();
      } catch (error) {
        throw new OperatorFailure('LAUNCHER_NO_CERTIFICATE', explain(host, authority, error));
      }
    }
    use(this.#read());
    const renew = async () => {
      if (!this.#isDue(Date.now(), RENEWAL_SHARE)) return;
      try {
        await this.#obtain();
        use(this.#read());
      } catch (error) {
        say(
          `The certificate was not renewed; it is tried again. ${explain(host, authority, error)}`,
        );
      }
    };
    this.#timer = setInterval(() => void renew(), RENEWAL_CHECK_MS);
    void renew();
  }

  /** Like `open`, for a machine that nobody watches: a failure is logged, and its other parts keep running. */
  async keepTrying(
    use: (certificate: KeyAndCertificate) => void,
    pauseMs = RETRY_MS.first,
  ): Promise<void> {
    const { host, say } = this.#options;
    try {
      // After a change of the host name, the former certificate still serves the former name.
      if (existsSync(this.#path('certificate.pem'))) use(this.#read());
      await this.open(use);
      say(`The certificate for ${host} is in use.`);
    } catch (error) {
      say(`${(error as Error).message}\nIt is also tried again in ${pauseMs / 1000} seconds.`);
      const nextMs = Math.min(3 * pauseMs, RETRY_MS.max);
      this.#timer = setTimeout(() => void this.keepTrying(use, nextMs), pauseMs).unref();
    }
  }

  /** Whether the authority is expected at this path. */
  knows(path: string): boolean {
    return this.#answers.has(path);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** Whether there is no certificate for the host with more than this share of its lifetime left. */
  #isDue(nowMs: number, share: number): boolean {
    if (!existsSync(this.#path('certificate.pem'))) return true;
    const certificate = new X509Certificate(this.#read().cert);
    const endMs = certificate.validToDate.getTime();
    const lifetimeMs = endMs - certificate.validFromDate.getTime();
    const lacksName = this.#hosts.some((host) => !certificate.checkHost(host));
    return lacksName || endMs - nowMs <= lifetimeMs * share;
  }

  async #obtain(): Promise<void> {
    const { host, authority } = this.#options;
    // Authorities allow few failures an hour, so do not ask in vain.
    await lookup(host);
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    const [accountKey, key] = [await this.#keyIn('account.pem'), await this.#keyIn('key.pem')];
    const acme = await loadAcme();
    const client = new acme.Client({ directoryUrl: authority, accountKey, ...POLLING });
    const [, csr] = await acme.crypto.createCsr({ altNames: this.#hosts }, key);
    const certificate = await client.auto({
      csr,
      termsOfServiceAgreed: true,
      challengePriority: ['http-01'],
      // Behind many routers a machine cannot reach its own public address.
      skipChallengeVerification: true,
      challengeCreateFn: async (_authorization, { token }, answer) => {
        this.#answers.set(`${CHALLENGE_PATH}${token}`, answer);
      },
      challengeRemoveFn: async (_authorization, { token }) => {
        this.#answers.delete(`${CHALLENGE_PATH}${token}`);
      },
    });
    this.#write('certificate.pem', certificate);
  }

  async #keyIn(name: string): Promise<string> {
    const path = this.#path(name);
    const acme = await loadAcme();
    if (!existsSync(path)) this.#write(name, await acme.crypto.createPrivateEcdsaKey());
    return readFileSync(path, 'utf8');
  }

  #read(): KeyAndCertificate {
    const read = (name: string) => readFileSync(this.#path(name), 'utf8');
    return { key: read('key.pem'), cert: read('certificate.pem') };
  }

  #write(name: string, content: string | Buffer): void {
    const draft = this.#path(`${name}.draft`);
    writeFileSync(draft, content, { mode: 0o600 });
    renameSync(draft, this.#path(name));
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }
}

/** It is large, and most starts do not need it. */
async function loadAcme() {
  return (await import('acme-client')).default;
}

function explain(host: string, authority: string, error: unknown): string {
  if (error instanceof Error && 'hostname' in error && error.hostname === host) {
    return `${host} has no address. Create a DNS record that leads to this machine, and start again when it is known.`;
  }
  const message = error instanceof Error ? error.message : String(error);
  const reason = message === STILL_PENDING ? 'it could not confirm the name in time' : message;
  return [
    `${new URL(authority).host} gave no certificate for ${host}: ${reason}`,
    `Check that the DNS records of ${host} (A and AAAA) lead to this machine, and that port 80 is open to the internet; a container with a network of its own must publish it (--publish 80:80). Then start again.`,
  ].join('\n');
}
