// Defines the only hosts to which pushes are sent. Push endpoints come from members, who must not be able to reach any
// other host through a server.

import type { VariableName } from './config-variables.ts';
import { Problem, splitList } from './setting-values.ts';

export const MOZILLA_AND_APPLE = [
  'https://updates.push.services.mozilla.com',
  'https://*.push.apple.com',
];
/** These are the push services of Google (for Chrome and other builds of Chromium), Mozilla, Apple and Microsoft. */
const KNOWN_PUSH_SERVICES = [
  'https://fcm.googleapis.com',
  'https://jmt17.google.com',
  ...MOZILLA_AND_APPLE,
  'https://*.notify.windows.com',
];
const LOOPBACK = ['localhost', '127.0.0.1', '[::1]'];
/**
 * Matches IP addresses, and names that no push service can look up (RFC 6761, 6762, 8375). If the VAPID contact has
 * such a host, Apple refuses the push with 403 BadJwtToken.
 */
const PRIVATE_HOST =
  /^[^.]*$|^[\d.]+$|\.(localhost|local|internal|lan|home\.arpa|test|invalid|example)$/;
/** This is the fallback VAPID contact. The domain example.org exists, but accepts no mail (RFC 2606). */
const NO_CONTACT = 'mailto:nobody@example.org';

type ReadSetting = <T>(name: VariableName, parse: (text: string) => T | Problem) => T | undefined;

export function readPushSettings(read: ReadSetting) {
  return {
    services: read('ROCKPOOL_PUSH_SERVICES', parsePushServices) ?? [],
    contact: read('ROCKPOOL_PUSH_CONTACT', parsePushContact),
    notifyService: read('ROCKPOOL_NOTIFY_SERVICE', parseNotifyService),
  };
}

/** Returns a list of origins, whose host may begin with `*.`. */
export function parsePushServices(text: string): readonly string[] | Problem {
  if (text.toLowerCase() === 'none') return [];
  const origins = splitList(text.toLowerCase()).flatMap((item) =>
    item === 'known' ? KNOWN_PUSH_SERVICES : [originOf(item)],
  );
  const valid = origins.filter((origin) => origin !== undefined);
  const isValid = (origin: string) => /^\w+:\/\/(\*\.[^*.]+\.)?[^*]+$/.test(origin);
  return valid.length === origins.length && valid.every(isValid)
    ? valid
    : new Problem(
        'must be none, or known and origins such as https://push.example.org or https://*.example.org, separated by commas',
      );
}

/** Returns undefined for an empty text. */
export function parseNotifyService(text: string): string | undefined | Problem {
  if (text === '') return undefined;
  const origin = text.includes('*') ? undefined : originOf(text);
  return origin ?? new Problem('must be an origin such as https://notify.example.org');
}

/** Returns undefined for an empty text. */
export function parsePushContact(text: string): string | undefined | Problem {
  if (text === '') return undefined;
  return isContact(text)
    ? text
    : new Problem(
        'must be a mailto: or https: address with a public domain, such as mailto:you@example.org',
      );
}

export function defaultContact(publicOrigin: string): string {
  return isContact(publicOrigin) ? publicOrigin : NO_CONTACT;
}

/** A VAPID contact is a mailto: or https: URI (RFC 8292, section 2.1). */
function isContact(text: string): boolean {
  const host = /^(?:mailto:[^\s@]+@|https:\/\/)([^\s@/:]+)[^\s@]*$/.exec(text)?.[1];
  return host !== undefined && !PRIVATE_HOST.test(host.toLowerCase());
}

/** Plain HTTP is accepted only for loopback hosts. */
function originOf(text: string): string | undefined {
  const url = URL.parse(text);
  if (url === null || url.href !== `${url.origin}/`) return undefined;
  const isLocal = url.protocol === 'http:' && LOOPBACK.includes(url.hostname);
  return url.protocol === 'https:' || isLocal ? url.origin : undefined;
}

export function isListed(endpoint: string, services: readonly string[]): boolean {
  const url = URL.parse(endpoint);
  // A URL with credentials, or with a scheme such as blob:, does not start with its origin and is refused.
  if (url === null || !url.href.startsWith(`${url.origin}/`)) return false;
  return services.some((service) => {
    const [start = '', end] = service.split('*');
    if (end === undefined) return url.origin === service;
    return url.origin.startsWith(start) && url.origin.endsWith(end);
  });
}
