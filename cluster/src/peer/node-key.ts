// A node's key pair and certificate. There is no certificate authority: a node is identified by the SHA-256 of its
// certificate, which the list of nodes contains. The first certificate is self-signed. A renewed one is signed by
// the key before, so that peers with an older list accept it too.

import { createHash, createPrivateKey, X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { toHex } from '../format/bytes.ts';

/** In PEM format. The key never leaves the node's data directory. */
export interface NodeKey {
  readonly key: string;
  /** Followed by those of the former keys, newest first. */
  readonly certificate: string;
}

/** Peers ignore the dates, but a certificate needs an end date. */
const VALID_DAYS = 36_500;
const DAY_MS = 86_400_000;
/** A peer may miss one renewal less than this. */
const CERTIFICATES_MAX = 16;

export async function makeNodeKey(nodeId: string, former?: NodeKey): Promise<NodeKey> {
  // Loaded here, because it takes longer to load than most commands run.
  const { generate } = await import('selfsigned');
  const earlier = certificatesIn(former?.certificate ?? '').slice(0, CERTIFICATES_MAX - 1);
  const made = await generate([{ name: 'commonName', value: nodeId }], {
    keyType: 'ec',
    curve: 'P-256',
    algorithm: 'sha256',
    notBeforeDate: new Date(Date.now() - DAY_MS),
    notAfterDate: new Date(Date.now() + VALID_DAYS * DAY_MS),
    ...(former && { ca: { key: former.key, cert: earlier[0] ?? '' } }),
    extensions: [
      { name: 'basicConstraints', cA: false },
      { name: 'keyUsage', digitalSignature: true },
      { name: 'extKeyUsage', serverAuth: true, clientAuth: true },
    ],
  });
  return { key: made.private, certificate: [made.cert, ...earlier].join('\n') };
}

/** Throws if the key does not belong to the certificate. */
export function certificateFingerprint({ key, certificate }: NodeKey): string {
  const made = new X509Certificate(certificate);
  if (!made.checkPrivateKey(createPrivateKey(key)))
    throw new Error('the private key does not belong to the certificate');
  return fingerprintOf(made.raw);
}

/** SHA-256 of a certificate's DER, lower-case hex. */
function fingerprintOf(der: Uint8Array): string {
  return toHex(createHash('sha256').update(der).digest());
}

/** Each certificate in a PEM text. */
export function certificatesIn(text: string): readonly string[] {
  return text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
}

/** The fingerprints of the key and its predecessors, newest first. */
export function fingerprintsOf({ certificate }: NodeKey): readonly string[] {
  return certificatesIn(certificate).map((pem) => fingerprintOf(new X509Certificate(pem).raw));
}

/**
 * The fingerprint of the key that the peer has proved. If a known key has signed it, directly or through others,
 * their fingerprints follow, and the known one is last. Call it once for a socket: Node consumes the chain.
 */
export function provenFingerprints(
  socket: TLSSocket,
  isKnown: (fingerprint: string) => boolean,
): readonly string[] {
  const chain: X509Certificate[] = [];
  let next = socket.getPeerX509Certificate();
  for (; next !== undefined && chain.length < CERTIFICATES_MAX; next = next.issuerCertificate) {
    chain.push(next);
  }
  const fingerprints = chain.map(({ raw }) => fingerprintOf(raw));
  const count = fingerprints.findIndex(isKnown) + 1;
  return fingerprints.slice(0, isSuccession(chain.slice(0, count).reverse()) ? count : 1);
}

/** Begins with the known key, so that a stranger cannot cause more than one verification of its own making. */
function isSuccession([signer, ...later]: readonly X509Certificate[]): boolean {
  if (signer === undefined) return false;
  try {
    return later[0] === undefined || (later[0].verify(signer.publicKey) && isSuccession(later));
  } catch {
    return false; // OpenSSL cannot import the key
  }
}
