// Creates the TLS certificate of `rockpool up --phone`, and stores it in the data directory. Phones can install only CA
// certificates, so a CA is created to sign this one certificate. The CA's private key is never stored, so nobody can
// use it to sign other certificates that the phone would trust.

import { X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { renameSync } from '@rockpool/system/files';
import type { KeyAndCertificate } from './certificate.ts';

const DAY_MS = 86_400_000;
/** Apple's systems refuse a server's certificate that is valid for more than 825 days. */
const VALID_DAYS = 800;
const RENEWAL_DAYS = 30;
const PEM_BLOCK = /-----BEGIN [^-]+-----[^-]+-----END [^-]+-----/g;
/** The type number of an IP address among subject alternative names (RFC 5280, 4.2.1.6). */
const IP_ADDRESS = 7;

export interface PhoneCertificate extends KeyAndCertificate {
  readonly authority: X509Certificate;
}

/** Reuses the stored certificate unless it is about to expire, because phones warn again about every new certificate. */
export async function phoneCertificate(
  dataDir: string,
  address: string,
  nowMs: number,
): Promise<PhoneCertificate> {
  const path = join(dataDir, 'certificate', `phone-${address}.pem`);
  const stored = existsSync(path) ? read(path) : undefined;
  if (stored !== undefined && remainingDays(stored, nowMs) > RENEWAL_DAYS) return stored;
  const made = await make(address, nowMs);
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  writeFileSync(`${path}.draft`, [made.key, made.cert, made.authority].join('\n'), { mode: 0o600 });
  renameSync(`${path}.draft`, path);
  return made;
}

function remainingDays({ authority }: PhoneCertificate, nowMs: number): number {
  return (authority.validToDate.getTime() - nowMs) / DAY_MS;
}

/** Returns undefined if the file is damaged. */
function read(path: string): PhoneCertificate | undefined {
  const [key = '', cert = '', authority = ''] = readFileSync(path, 'utf8').match(PEM_BLOCK) ?? [];
  try {
    return { key, cert, authority: new X509Certificate(authority) };
  } catch {
    return undefined;
  }
}

async function make(address: string, nowMs: number): Promise<PhoneCertificate> {
  // The package is imported on demand, because it takes longer to load than most commands run.
  const { generate } = await import('selfsigned');
  const common = {
    keyType: 'ec',
    curve: 'P-256',
    algorithm: 'sha256',
    notBeforeDate: new Date(nowMs - DAY_MS),
    notAfterDate: new Date(nowMs + VALID_DAYS * DAY_MS),
  } as const;
  const authority = await generate([{ name: 'commonName', value: `Rockpool at ${address}` }], {
    ...common,
    extensions: [
      { name: 'basicConstraints', cA: true, pathLenConstraint: 0, critical: true },
      { name: 'keyUsage', keyCertSign: true, critical: true },
    ],
  });
  const own = await generate([{ name: 'commonName', value: address }], {
    ...common,
    ca: { key: authority.private, cert: authority.cert },
    extensions: [
      { name: 'basicConstraints', cA: false },
      { name: 'keyUsage', digitalSignature: true },
      { name: 'extKeyUsage', serverAuth: true },
      { name: 'subjectAltName', altNames: [{ type: IP_ADDRESS, ip: address }] },
    ],
  });
  return { key: own.private, cert: own.cert, authority: new X509Certificate(authority.cert) };
}
