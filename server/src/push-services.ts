// The only hosts to which pushes are sent. Endpoints come from members, who must not reach anything else through a server.

import type { VariableName } from './config-variables.ts';
import { Problem, splitList } from './setting-values.ts';

export const MOZILLA_AND_APPLE = [
  'https://updates.push.services.mozilla.com',
  'https://*.push.apple.com',
];
/** Those of Google (Chrome, and other builds of Chromium), Mozilla, Apple and Microsoft. */
const KNOWN = [
  'https://fcm.googleapis.com',
  'https://jmt17.google.com',
  ...MOZILLA_AND_APPLE,
  'https://*.notify.windows.com',
];
const LOOPBACK = ['localhost', '127.0.0.1', '[::1]'];
/** Names that no push service can look up (RFC 6761, 6762, 8375), and addresses. Apple answers 403 BadJwtToken to them. */
const PRIVATE_HOST =
  /^[^.]*$|^[\d.]+$|\.(localhost|local|internal|lan|home\.arpa|test|invalid|example)$/;
/** The domain exists, and takes no mail (RFC 2606). */
const NO_CONTACT = 'mailto:nobody@example.org';

type ReadSetting = <T>(name: VariableName, parse: (text: string) => T | Problem) => T | undefined;

export function readPushSettings(read: ReadSetting) {
  return {
    services: read('ROCKPOOL_PUSH_SERVICES', parsePushServices) ?? [],
    contact: read('ROCKPOOL_PUSH_CONTACT', parsePushContact),
    notifyService: read('ROCKPOOL_NOTIFY_SERVICE', parseNotifyService),
  };
}

/** Origins, whose host may begin with `*.`. */
export function parsePushServices(text: string): readonly string[] | Problem {
  if (text.toLowerCase() === 'none') return [];
  const origins = splitList(text.toLowerCase()).flatMap((item) =>
    item === 'known' ? KNOWN : [originOf(item)],
  );
  const valid = origins.filter((origin) => origin !== undefined);
  const isValid = (origin: string) => /^\w+:\/\/(\*\.[^*.]+\.)?[^*]+$/.test(origin);
  return valid.length === origins.length && valid.every(isValid)
    ? valid
    : new Problem(
        'must be none, or known and origins such as https://push.example.org or https://*.example.org, separated by commas',
      );
}

/** Undefined for an empty text. */
export function parseNotifyService(text: string): string | undefined | Problem {
  if (text === '') return undefined;
  const origin = text.includes('*') ? undefined : originOf(text);
  return origin ?? new Problem('must be an origin such as https://notify.example.org');
}

/** Undefined for an empty text. */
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

/** RFC 8292, section 2.1. */
function isContact(text: string): boolean {
  const host = /^(?:mailto:[^\s@]+@|https:\/\/)([^\s@/:]+)[^\s@]*$/.exec(text)?.[1];
  return host !== undefined && !PRIVATE_HOST.test(host.toLowerCase());
}

/** Without TLS only on this machine. */
function originOf(text: string): string | undefined {
  const url = URL.parse(text);
  if (url === null || url.href !== `${url.origin}/`) return undefined;
  const isLocal = url.protocol === 'http:' && LOOPBACK.includes(url.hostname);
  return url.protocol === 'https:' || isLocal ? url.origin : undefined;
}

export function isListed(endpoint: string, services: readonly string[]): boolean {
  const url = URL.parse(endpoint);
  // Credentials, and schemes such as blob:, put something before the origin.
  if (url === null || !url.href.startsWith(`${url.origin}/`)) return false;
  return services.some((service) => {
    const [start = '', end] = service.split('*');
    if (end === undefined) return url.origin === service;
    return url.origin.startsWith(start) && url.origin.endsWith(end);
  });
}
