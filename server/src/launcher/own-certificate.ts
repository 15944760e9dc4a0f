// A certificate that the operator provides: one PEM file with key and chain, or a folder as certbot, acme.sh or Kubernetes make it.

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readShortFile, UndecodableFileError } from '@rockpool/cli';
import { OperatorFailure } from '../operator-errors.ts';
import type { KeyAndCertificate } from './certificate.ts';

const CHECK_EVERY_MS = 10_000;
/** Another certificate may have become valid meanwhile. */
const CHOSEN_ANEW_MS = 600_000;
const FILES_MAX = 100;
const FILE_BYTES_MAX = 1_000_000;
const FILE_NAME = /\.(pem|crt|cer|key)$/i;
const KEY = /-----BEGIN (?:RSA |EC )?PRIVATE KEY-----[^-]+-----END [A-Z ]+-----/g;
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Parsing the same keys again and again would be most of a resting front door's work. */
let last: { readonly input: string; readonly chosen: KeyAndCertificate } | undefined;

/** Of several that fit, it takes the one that is valid now and longest, with its longest chain. Throws an OperatorFailure. */
export function readOwnCertificate(path: string, hosts: readonly string[]): KeyAndCertificate {
  try {
    const files = statSync(path).isDirectory()
      ? readdirSync(path).flatMap((name) => (FILE_NAME.test(name) ? join(path, name) : []))
      : [path];
    if (files.length > FILES_MAX) throw new Error(`it has more than ${FILES_MAX} files`);
    const texts = files.map((file) => {
      try {
        return readShortFile(file, FILE_BYTES_MAX);
      } catch (cause) {
        // Certificate authorities often send a binary copy beside the PEM files.
        if (cause instanceof UndecodableFileError && file !== path) return '';
        throw cause;
      }
    });
    const input = JSON.stringify([hosts, texts, Math.floor(Date.now() / CHOSEN_ANEW_MS)]);
    if (last?.input !== input) last = { input, chosen: chooseCertificate(texts, hosts) };
    return last.chosen;
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    const hint = code === 'EACCES' ? ` Let user ${process.getuid?.()} read it.` : '';
    const words = `The certificate in ${path} cannot be used: ${message}.${hint}`;
    throw new OperatorFailure('LAUNCHER_OWN_CERTIFICATE', words, { cause });
  }
}

function chooseCertificate(texts: readonly string[], hosts: readonly string[]): KeyAndCertificate {
  const keys = texts.flatMap((text) => text.match(KEY) ?? []);
  const chains = texts
    .flatMap((text) => text.match(CERTIFICATE)?.join('\n') ?? [])
    .map((cert) => ({ cert, leaf: new X509Certificate(cert) }))
    .filter(({ leaf }) => hosts.every((host) => leaf.checkHost(host)))
    .sort((a, b) => +b.leaf.validToDate - +a.leaf.validToDate || b.cert.length - a.cert.length)
    .sort((a, b) => Number(isValid(b.leaf)) - Number(isValid(a.leaf)));
  if (chains.length === 0) throw new Error(`there is none in PEM for ${hosts.join(' and ')}`);
  for (const { cert, leaf } of chains) {
    const key = keys.find((each) => leaf.checkPrivateKey(createPrivateKey(each)));
    if (key !== undefined) return { key, cert };
  }
  throw new Error('its private key is not there, or has a passphrase');
}

function isValid({ validFromDate, validToDate }: X509Certificate): boolean {
  return +validFromDate <= Date.now() && Date.now() < +validToDate;
}

/** A start is not refused for this, because the node's vote and mailbox serve the other machines. */
export function wrongDates(path: string, { cert }: KeyAndCertificate): string | undefined {
  const leaf = new X509Certificate(cert);
  if (isValid(leaf)) return undefined;
  const [from, to] = [leaf.validFromDate, leaf.validToDate].map((it) => it.toISOString());
  return `The certificate in ${path} is valid only from ${from} to ${to}.`;
}

/** Calls `use` now, and when the files have changed. Only the first reading throws. Returns a function that stops. */
export function watchOwnCertificate(
  path: string,
  hosts: readonly string[],
  use: (certificate: KeyAndCertificate) => void,
  say: (words: string) => void,
  everyMs = CHECK_EVERY_MS,
): () => void {
  let current = readOwnCertificate(path, hosts);
  let lastProblem = '';
  use(current);
  // Events of the file system miss replaced links and mounts.
  const timer = setInterval(() => {
    try {
      const next = readOwnCertificate(path, hosts);
      if (next.cert !== current.cert) {
        const problem = wrongDates(path, next);
        if (problem && !wrongDates(path, current)) throw new Error(problem);
        use(next);
        say(`The new certificate in ${path} is in use.`);
      }
      [current, lastProblem] = [next, ''];
    } catch (error) {
      const { message } = error as Error;
      if (message !== lastProblem) say(`${message} The former one stays in use.`);
      lastProblem = message;
    }
  }, everyMs);
  return () => clearInterval(timer);
}
