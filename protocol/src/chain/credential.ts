// Checks a passkey's credential before it is added to a chain. Readers verify every later assertion against that
// credential alone, so only its canonical form is accepted.

import { CREDENTIAL_ORIGINS_MAX } from '../limits.ts';
import { parseCoseKey } from './cose.ts';
import type { Credential } from './statements.ts';

const LABEL = '[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?';
const HOST = `${LABEL}(?:\\.${LABEL})*`;
const RP_ID = new RegExp(`^${HOST}$`);
const ORIGIN = new RegExp(`^(https?)://(${HOST})(?::([1-9][0-9]{0,4}))?$`);
const PORT_MAX = 65_535;

/** Returns true if WebAuthn works on the origin (https, or http on localhost) and the origin is serialised as browsers do it. */
export function isPasskeyOrigin(origin: string): boolean {
  const [, scheme, host, port] = ORIGIN.exec(origin) ?? [];
  if (scheme === undefined || host === undefined) return false;
  if (scheme === 'http' && host !== 'localhost' && !host.endsWith('.localhost')) return false;
  const portIsDefault = port === (scheme === 'https' ? '443' : '80');
  return !portIsDefault && Number(port ?? 0) <= PORT_MAX;
}

/** Returns the reason why the credential may not be added to a chain, or undefined if it may. */
export function credentialProblem(credential: Credential): string | undefined {
  const { origins, rpId } = credential;
  if (!RP_ID.test(rpId)) return 'rpId is not a domain';
  if (origins.length > CREDENTIAL_ORIGINS_MAX || !origins.every(isPasskeyOrigin)) {
    return 'passkeys do not work on one of the origins';
  }
  const ascending = origins.every((origin, i) => i === 0 || (origins[i - 1] ?? '') < origin);
  if (!ascending) return 'origins are not sorted or not unique';
  const key = parseCoseKey(credential.key);
  return key.ok ? undefined : key.detail;
}

/**
 * Returns true if browsers let a page of this origin use the passkeys of `rpId` only with the consent of whoever runs
 * https://RPID (WebAuthn section 5.11, related origins). Subdomains and other ports need no such consent, so they do
 * not count.
 */
export function isRelatedOrigin(origin: string, rpId: string): boolean {
  if (origin === `https://${rpId}`) return true;
  const [, scheme, host] = ORIGIN.exec(origin) ?? [];
  return scheme === 'https' && isPasskeyOrigin(origin) && !`.${host}`.endsWith(`.${rpId}`);
}
