// Reads the public host name as people type it. Harmless variants are normalised; otherwise the error names the wrong part. IP
// addresses are refused, because WebAuthn accepts host names only.

import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';

const LABELS = /^(?!-)[a-z0-9-]{1,63}(?<!-)(\.(?!-)[a-z0-9-]{1,63}(?<!-))*$/;
const LENGTH_MAX = 253;
/**
 * Allows only letters and digits of any script, dots and hyphens, because domainToASCII() would convert other
 * characters too, such as typographic quotes.
 */
const HOST_CHARACTERS = /^[\p{L}\p{M}\p{N}.-]+$/u;

export type HostName =
  | { readonly ok: true; readonly host: string }
  /** `words` completes the sentence "ROCKPOOL_HOST is …". */
  | { readonly ok: false; readonly words: string };

export function readHostName(typed: string): HostName {
  const text = typed.trim().replace(/\.$/, '');
  const quoted = `"${text.slice(0, 100)}"`;
  const scheme = /^[a-z][a-z0-9+.-]*:\/\//i.exec(text)?.[0];
  if (scheme !== undefined) return { ok: false, words: `${quoted}: leave out ${scheme}` };
  const port = /:\d*$/.exec(text)?.[0];
  if (port !== undefined && isIP(text) === 0) {
    return { ok: false, words: `${quoted}: leave out the port ${port}` };
  }
  const path = /\/.*$/.exec(text)?.[0];
  if (path !== undefined) return { ok: false, words: `${quoted}: leave out the path ${path}` };
  // Browsers treat a name that ends in a number as an IPv4 address, even an incomplete one.
  if (isIP(text) !== 0 || /(^|\.)(\d+|0x[0-9a-f]*)$/i.test(text)) {
    return { ok: false, words: `${quoted}: passkeys need a name, not an address` };
  }
  // Names with non-ASCII letters are converted to their ASCII form (Punycode).
  const host = domainToASCII(text);
  if (HOST_CHARACTERS.test(text) && host.length <= LENGTH_MAX && LABELS.test(host))
    return { ok: true, host };
  return {
    ok: false,
    words: `${quoted}: a name has letters, digits, hyphens and dots, such as pool.example.org`,
  };
}

/** Returns true for names of this machine, for which browsers need no certificate. */
export function isLocalhost(name: string): boolean {
  return name === 'localhost' || name.endsWith('.localhost');
}
