// Builds the instructions for phones that `rockpool up` prints.

import { qrCode } from '@rockpool/cli';
import { AUTHORITY_PATH } from './reverse-proxy-routes.ts';

export interface PhoneAccess {
  readonly origin: string;
  /** The SHA-256 of the authority's certificate, as phones show it. */
  readonly fingerprint: string;
  /** The SHA-256 of the server's own certificate, which a browser's warning shows. */
  readonly serverFingerprint: string;
}

export const PHONE_HINT = 'To add a phone on the same network, start with --phone.';

export function phoneLines(access: PhoneAccess, isTerminal: boolean): string[] {
  const { origin, fingerprint, serverFingerprint } = access;
  return [
    `A phone on the same network opens ${origin}`,
    ...(isTerminal ? qrCode(origin).lines.map((line) => `  ${line}`) : []),
    'It warns that the connection is not private, because this machine made the certificate itself. Its SHA-256 is',
    serverFingerprint.replaceAll(':', ' '),
    'Go on to the page, and choose “Add this device with another device”.',
    `If an iPhone does not connect, install ${origin}${AUTHORITY_PATH} (docs/using/phones.md). Its SHA-256 must be`,
    fingerprint.replaceAll(':', ' '),
  ];
}
