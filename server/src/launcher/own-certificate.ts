// Reads a certificate that the operator provides: one PEM file with key and chain, or a folder as certbot, acme.sh or
// Kubernetes create it.

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readShortFile, UndecodableFileError } from '@rockpool/cli';
import { OperatorFailure } from '../operator-errors.ts';
import type { KeyAndCertificate } from './certificate.ts';

const CHECK_EVERY_MS = 10_000;
/**
 * The certificate is chosen again at this interval even if no file has changed, because another certificate may have
 * become valid.
 */
const CHOOSE_AGAIN_EVERY_MS = 600_000;
const FILES_MAX = 100;
const FILE_BYTES_MAX = 1_000_000;
const FILE_NAME = /\.(pem|crt|cer|key)$/i;
const KEY = /-----BEGIN (?:RSA |EC )?PRIVATE KEY-----[^-]+-----END [A-Z ]+-----/g;
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** The last choice is cached, because parsing the same keys repeatedly would be most of an idle reverse proxy's work. */
let last: { readonly input: string; readonly chosen: KeyAndCertificate } | undefined;

/**
 * If several certificates cover the hosts, chooses the currently valid one that expires last, with its longest chain.
 * Throws an OperatorFailure.
 */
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
        // Binary files in a folder are skipped, because certificate authorities often send a binary copy beside the PEM
        // files.
        if (cause instanceof UndecodableFileError && file !== path) return '';
        throw cause;
      }
    });
    const input = JSON.stringify([hosts, texts, Math.floor(Date.now() / CHOOSE_AGAIN_EVERY_MS)]);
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

/**
 * Returns a warning if the certificate has expired or is not valid yet. The machine starts anyway, because the other
 * machines still need its node's Raft vote and its mailbox.
 */
export function invalidDatesWarning(path: string, { cert }: KeyAndCertificate): string | undefined {
  const leaf = new X509Certificate(cert);
  if (isValid(leaf)) return undefined;
  const [from, to] = [leaf.validFromDate, leaf.validToDate].map((it) => it.toISOString());
  return `The certificate in ${path} is valid only from ${from} to ${to}.`;
}

/**
 * Calls `use` at once, and again when the certificate has changed. Only the first reading throws. Returns a function
 * that stops watching.
 */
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
  // The files are polled, because file system events miss replaced symbolic links and mounts.
  const timer = setInterval(() => {
    try {
      const next = readOwnCertificate(path, hosts);
      if (next.cert !== current.cert) {
        const problem = invalidDatesWarning(path, next);
        if (problem && !invalidDatesWarning(path, current)) throw new Error(problem);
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
