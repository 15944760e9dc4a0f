import { generate } from 'selfsigned';
import type { KeyAndCertificate } from '../../src/launcher/certificate.ts';

const DNS_NAME = 2;

/** It is its own authority. */
export async function certificateOf(
  host: string,
  dates = {},
  more: readonly string[] = [],
): Promise<KeyAndCertificate> {
  const made = await generate([{ name: 'commonName', value: host }], {
    ...dates,
    keyType: 'ec',
    algorithm: 'sha256',
    extensions: [
      {
        name: 'subjectAltName',
        altNames: [host, ...more].map((value) => ({ type: DNS_NAME, value })),
      },
    ],
  });
  return { key: made.private, cert: made.cert };
}
