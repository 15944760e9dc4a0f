// Manages the TLS certificate of `rockpool up --host NAME`: obtains it from an ACME authority (RFC 8555, challenge
// HTTP-01), keeps it in the data directory, and renews it.

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import { createSecureContext } from 'node:tls';
import { syncDirectory } from '@rockpool/system/files';
import type { Authorization, Client } from 'acme-client';
import { OperatorFailure } from '../operator-errors.ts';
import { durationOf } from '../phrases.ts';
import { replaceFile } from '../replace-file.ts';
import { writeCertificateStatus } from './certificate-status.ts';

const RENEWAL_CHECK_MS = 3600 * 1000;
/** A certificate is renewed when this share of its lifetime is left, as Let's Encrypt recommends. */
const RENEWAL_SHARE = 1 / 3;
/**
 * If a former host name fails validation, the old certificate is kept until only this share of its lifetime is left,
 * because the failure may be temporary. After that, a certificate without that name is ordered.
 */
const OMIT_FORMER_NAME_SHARE = 1 / 6;
const STORE_AGAIN_MS = 60_000;
/** With these options, the authority is polled for its answer for about a minute. */
const POLLING = { backoffAttempts: 15, backoffMin: 1000, backoffMax: 5000 };
/** acme-client rejects with this message when polling times out. */
const STILL_PENDING = 'Operation is pending or processing';
/** The pause triples after each failure, because Let's Encrypt allows five failures an hour. */
const RETRY_MS = { first: 30_000, max: 1_800_000 };
/** Retry-After is honoured for up to a week, because Let's Encrypt counts its limits by the week. */
const RETRY_AFTER_MAX_MS = 7 * 86_400_000;
const REQUEST_TIMEOUT_MS = 30_000;
const CHALLENGE_PATH = '/.well-known/acme-challenge/';

export interface CertificateOptions {
  readonly host: string;
  /** The certificate also covers these names. */
  readonly formerHosts?: readonly string[];
  /** The URL of the authority's ACME directory. */
  readonly authority: string;
  readonly dataDir: string;
  say(words: string): void;
}

export interface KeyAndCertificate {
  readonly key: string;
  readonly cert: string;
}

/** The certificate authority is unreachable or rate-limits orders, so nothing is wrong with this machine's name or ports. */
class AuthorityUnavailable extends Error {
  readonly retryAfterMs: number;

  constructor(words: string, retryAfterMs = 0) {
    super(words);
    this.retryAfterMs = retryAfterMs;
  }
}

/** The certificate authority has tried to reach this machine under a name, and failed. */
class ChallengeFailed extends Error {}

export class Certificate {
  readonly #options: CertificateOptions;
  readonly #directory: string;
  /** Maps the path of each pending challenge to the response that the authority expects. */
  readonly #answers = new Map<string, string>();
  readonly #hosts: string[];
  #timer: NodeJS.Timeout | undefined;
  #isInUse = false;
  /**
   * Holds a certificate that is not on disk yet. If the write fails it is served from memory and not ordered again,
   * because authorities issue only a few certificates a week for a name.
   */
  #unstored: KeyAndCertificate | undefined;
  #storeTimer: NodeJS.Timeout | undefined;
  #storeFailure: string | undefined;
  /** Explains which former host names failed validation and were left out of the last certificate order. */
  #formerNameFailures: string | undefined;
  #isClosed = false;

  constructor(options: CertificateOptions) {
    this.#options = options;
    this.#hosts = [options.host, ...(options.formerHosts ?? [])];
    this.#directory = join(options.dataDir, 'certificate');
  }

  /** Handles requests on port 80: answers the authority's challenges, and redirects all other requests to HTTPS. */
  readonly serve: RequestListener = (request, response) => {
    const path = request.url ?? '/';
    const answer = this.#answers.get(path);
    if (answer !== undefined) response.end(answer);
    else {
      const location = `https://${this.#options.host}/${path.replace(/^\/+/, '')}`;
      response.writeHead(308, { location, 'content-length': 0 }).end();
    }
  };

  /** True if browsers get a valid certificate for the host. It is set before the callback given to `open` runs. */
  get isInUse(): boolean {
    return this.#isInUse;
  }

  /**
   * Calls `use` with the certificate, and again after each renewal. Rejects with an OperatorFailure if no certificate
   * can be obtained.
   */
  async open(use: (certificate: KeyAndCertificate) => void): Promise<void> {
    const { host, dataDir, say } = this.#options;
    const isMissing = !this.#hasValidCertificate();
    if (isMissing) {
      const path = this.#path('certificate.pem');
      if (existsSync(path) && !this.#read()) say(`${path} or its key is damaged.`);
      say(`Getting a certificate for ${host} …`);
      try {
        await this.#obtain();
      } catch (cause) {
        const words = explain(this.#options, cause);
        throw new OperatorFailure('LAUNCHER_NO_CERTIFICATE', words, { cause });
      }
    }
    this.#use(use);
    const renew = async () => {
      let pauseMs = RENEWAL_CHECK_MS;
      try {
        if (this.#isDue(Date.now(), RENEWAL_SHARE)) {
          await this.#obtain();
          this.#use(use);
        }
      } catch (error) {
        pauseMs = pauseAfter(error, pauseMs);
        const words = `${explain(this.#options, error)}\n${againIn(pauseMs)}`;
        say(`The certificate was not renewed. ${words}`);
        writeCertificateStatus(dataDir, {
          kind: this.#hasValidCertificate() ? 'not-renewed' : 'missing',
          words,
        });
      }
      this.#later(renew, pauseMs);
    };
    if (isMissing) this.#later(renew, RENEWAL_CHECK_MS);
    else void renew();
  }

  /**
   * Works like `open`, for an unattended machine: a failure is logged and retried, and the machine's other services
   * keep running.
   */
  async keepTrying(
    use: (certificate: KeyAndCertificate) => void,
    pauseMs = RETRY_MS.first,
  ): Promise<void> {
    const { host, dataDir, say } = this.#options;
    try {
      if (pauseMs === RETRY_MS.first && !this.#hasValidCertificate())
        writeCertificateStatus(dataDir, { kind: 'missing', words: 'It is being ordered.' });
      // Any stored certificate is used at once. After a change of the host name, it keeps the former name working.
      this.#use(use);
      await this.open(use);
      say(`HTTPS now uses the certificate for ${host}.`);
    } catch (error) {
      const { message, cause } = error as Error;
      const waitMs = pauseAfter(cause, pauseMs);
      const words = `${message}\n${againIn(waitMs)}`;
      say(words);
      writeCertificateStatus(dataDir, {
        kind: this.#hasValidCertificate() ? 'not-renewed' : 'missing',
        words,
      });
      this.#later(() => this.keepTrying(use, Math.min(3 * pauseMs, RETRY_MS.max)), waitMs);
    }
  }

  /** Returns true if this path belongs to a pending challenge. */
  knows(path: string): boolean {
    return this.#answers.has(path);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    clearTimeout(this.#storeTimer);
  }

  #later(run: () => Promise<void>, afterMs: number): void {
    if (!this.#isClosed) this.#timer = setTimeout(() => void run(), afterMs).unref();
  }

  #use(use: (certificate: KeyAndCertificate) => void): void {
    const kept = this.#read();
    if (kept === undefined) return;
    this.#isInUse = this.#hasValidCertificate();
    use(kept);
    this.#writeInUseStatus();
  }

  #writeInUseStatus(): void {
    if (!this.#isInUse) return;
    const words = this.#storeFailure ?? this.#formerNameFailures;
    const kind = this.#storeFailure === undefined ? 'former-name' : 'not-stored';
    writeCertificateStatus(
      this.#options.dataDir,
      words === undefined ? undefined : { kind, words },
    );
  }

  #hasValidCertificate(): boolean {
    return !this.#isDue(Date.now(), 0, [this.#options.host]);
  }

  /** Returns true unless a certificate covers all `hosts` and has more than this share of its lifetime left. */
  #isDue(nowMs: number, share: number, hosts = this.#hosts): boolean {
    const kept = this.#read();
    if (kept === undefined) return true;
    const certificate = new X509Certificate(kept.cert);
    const endMs = certificate.validToDate.getTime();
    const lifetimeMs = endMs - certificate.validFromDate.getTime();
    const lacksName = hosts.some((host) => !certificate.checkHost(host));
    return lacksName || endMs - nowMs <= lifetimeMs * share;
  }

  async #obtain(): Promise<void> {
    const { host, authority } = this.#options;
    // The DNS lookup comes first to avoid an order that must fail, because authorities allow few failures an hour.
    await lookup(host);
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    const [accountKey, key] = [
      await this.#readOrCreateKey('account.pem'),
      await this.#readOrCreateKey('key.pem'),
    ];
    const acme = await loadAcme();
    const client = new acme.Client({ directoryUrl: authority, accountKey, ...POLLING });
    await client.createAccount({ termsOfServiceAgreed: true });
    const { order, names } = await this.#createValidatedOrder(client);
    if (order === undefined) return;
    const [, csr] = await acme.crypto.createCsr({ altNames: names }, key);
    const cert = await client.getCertificate(await client.finalizeOrder(order, csr));
    if (!keyMatchesCertificate({ key, cert })) throw new Error('what it sent does not fit the key');
    this.#unstored = { key, cert };
    await this.#store();
  }

  /**
   * Creates an ACME order and completes its challenges. If a former host name fails, orders again without it, unless
   * the current certificate covers the remaining names for long enough. In that case `order` is undefined.
   */
  async #createValidatedOrder(client: Client) {
    const { host, authority, say } = this.#options;
    const lapses: string[] = [];
    this.#formerNameFailures = undefined;
    for (let names = this.#hosts; ; ) {
      const identifiers = names.map((value) => ({ type: 'dns', value }));
      const order = await client.createOrder({ identifiers });
      const authorizations = await client.getAuthorizations(order);
      const proofs = await Promise.allSettled(
        authorizations.map((each) => this.#prove(client, each)),
      );
      const failed = new Map<string, unknown>();
      for (const [place, { identifier }] of authorizations.entries()) {
        const proof = proofs[place];
        if (proof?.status === 'rejected') failed.set(identifier.value, proof.reason);
      }
      if (failed.size === 0) return { order, names };
      for (const [name, error] of failed) {
        if (name === host || !names.includes(name) || !(error instanceof ChallengeFailed))
          throw error;
      }
      for (const [name, error] of failed) {
        const words = [
          `${new URL(authority).host} gave no certificate for the former name ${name}: ${reasonOf(error).replace(/\.?$/, '.')}`,
          `Let its DNS records lead to this machine again, because passkeys may be bound to it. ${host} is not affected.`,
        ].join('\n');
        say(words);
        lapses.push(words);
      }
      this.#formerNameFailures = lapses.join('\n');
      names = names.filter((name) => !failed.has(name));
      if (!this.#isDue(Date.now(), OMIT_FORMER_NAME_SHARE, names))
        return { order: undefined, names };
    }
  }

  /**
   * Completes one HTTP-01 challenge. The machine does not test the name itself first, because behind many routers a
   * machine cannot reach its own public address.
   */
  async #prove(client: Client, { status, challenges }: Authorization): Promise<void> {
    if (status === 'valid') return;
    const challenge = challenges.find(({ type }) => type === 'http-01');
    if (challenge === undefined) throw new Error('it does not offer the challenge HTTP-01');
    const path = `${CHALLENGE_PATH}${challenge.token}`;
    this.#answers.set(path, await client.getChallengeKeyAuthorization(challenge));
    try {
      await client.completeChallenge(challenge);
      await client.waitForValidStatus(challenge);
    } catch (cause) {
      throw cause instanceof AuthorityUnavailable
        ? cause
        : new ChallengeFailed(reasonOf(cause), { cause });
    } finally {
      this.#answers.delete(path);
    }
  }

  /** Writes the certificate to disk. On failure, logs the reason and retries later. */
  async #store(): Promise<void> {
    const { host, say } = this.#options;
    const unstored = this.#unstored;
    clearTimeout(this.#storeTimer);
    if (unstored === undefined) return;
    try {
      await this.#write('certificate.pem', unstored.cert);
      if (this.#storeFailure !== undefined) say(`The certificate for ${host} is now stored.`);
      if (this.#unstored === unstored) this.#unstored = undefined;
      this.#storeFailure = undefined;
    } catch (error) {
      const words = `${cannotStore(host, error)} It is in use, but a restart would order another one.`;
      if (this.#storeFailure === undefined) say(words);
      this.#storeFailure = words;
      const again = () => void this.#store().then(() => this.#writeInUseStatus());
      if (!this.#isClosed) this.#storeTimer = setTimeout(again, STORE_AGAIN_MS).unref();
    }
  }

  async #readOrCreateKey(name: string): Promise<string> {
    try {
      const kept = readFileSync(this.#path(name), 'utf8');
      createPrivateKey(kept);
      return kept;
    } catch {
      // The key is missing or damaged, so a new key is created. If the folder itself is the problem, the write reports
      // that.
      const key = String(await (await loadAcme()).crypto.createPrivateEcdsaKey());
      await this.#write(name, key);
      return key;
    }
  }

  #read(): KeyAndCertificate | undefined {
    if (this.#unstored !== undefined) return this.#unstored;
    const read = (name: string) => readFileSync(this.#path(name), 'utf8');
    try {
      const kept = { key: read('key.pem'), cert: read('certificate.pem') };
      return keyMatchesCertificate(kept) ? kept : undefined;
    } catch {
      // Damaged files are replaced like missing ones.
      return undefined;
    }
  }

  async #write(name: string, text: string): Promise<void> {
    replaceFile(this.#path(name), text);
    await syncDirectory(this.#directory);
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }
}

/** Returns true if the key matches the certificate. Throws if the key or the certificate is damaged. */
function keyMatchesCertificate(pair: KeyAndCertificate): boolean {
  // Both calls are needed: only createSecureContext parses the whole certificate chain, but it accepts empty strings.
  createSecureContext(pair);
  return new X509Certificate(pair.cert).checkPrivateKey(createPrivateKey(pair.key));
}

/** acme-client is imported on demand, because it is large and most starts do not need it. */
async function loadAcme() {
  const acme = (await import('acme-client')).default;
  const { defaults, interceptors } = acme.axios;
  defaults.timeout = REQUEST_TIMEOUT_MS;
  // The library's own interceptors are removed, because they wait silently, even for days, and lose the reason for a
  // failed connection.
  interceptors.request.clear();
  interceptors.response.clear();
  interceptors.response.use(
    (response) => {
      const { status, data, headers } = response;
      if (status !== 429 && status < 500) return response;
      const words = `refuses orders for now: ${data?.detail ?? 'it gives no reason'} (HTTP ${status})`;
      throw new AuthorityUnavailable(words, retryAfterMsOf(String(headers['retry-after'])));
    },
    ({ code, message }: NodeJS.ErrnoException) => {
      const hint = /CERT|SIGNATURE/.test(code ?? '')
        ? '; NODE_EXTRA_CA_CERTS can name its root'
        : '';
      throw new AuthorityUnavailable(`cannot be reached (${code ?? message}${hint})`);
    },
  );
  return acme;
}

/** The Retry-After header has seconds or a date (RFC 9110, 10.2.3). */
function retryAfterMsOf(header: string): number {
  const ms = /^\d+$/.test(header) ? Number(header) * 1000 : Date.parse(header) - Date.now();
  return Math.min(ms || 0, RETRY_AFTER_MAX_MS);
}

function pauseAfter(error: unknown, usualMs: number): number {
  return Math.max(usualMs, error instanceof AuthorityUnavailable ? error.retryAfterMs : 0);
}

function againIn(pauseMs: number): string {
  const at = new Date(Date.now() + pauseMs).toISOString().slice(0, 16);
  return `The next attempt is in ${durationOf(pauseMs)}, at ${at}Z.`;
}

function reasonOf(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return message === STILL_PENDING ? 'it could not confirm the name in time' : message;
}

function cannotStore(host: string, error: unknown): string {
  return `The certificate for ${host} cannot be stored: ${reasonOf(error)}. Its folder needs space, and must belong to user ${process.getuid?.()}.`;
}

function explain({ host, authority }: CertificateOptions, error: unknown): string {
  if (error instanceof Error && 'hostname' in error && error.hostname === host) {
    return `${host} has no address. Create a DNS record that leads to this machine, and start again when it is known.`;
  }
  const message = reasonOf(error);
  if (error instanceof AuthorityUnavailable)
    return `There is no new certificate for ${host}, because ${new URL(authority).host} ${message}.`;
  if (error instanceof Error && 'syscall' in error) return cannotStore(host, error);
  const refusal = `${new URL(authority).host} gave no certificate for ${host}: ${message}`;
  if (!(error instanceof ChallengeFailed)) return refusal;
  return [
    refusal,
    `Check that the DNS records of ${host} (A and AAAA) lead to this machine, and that port 80 is open to the internet; a container with a network of its own must publish it (--publish 80:80). Then start again.`,
  ].join('\n');
}
