// The only hosts to which pushes are sent. Endpoints come from members, who must not reach anything else through a server.

import type { VariableName } from './config-variables.ts';
import { Problem, splitList } from './setting-values.ts';

/** Those of Google (Chrome, and other builds of Chromium), Mozilla, Apple and Microsoft. */
const KNOWN = [
  'https://fcm.googleapis.com',
  'https://jmt17.google.com',
  'https://updates.push.services.mozilla.com',
  'https://*.push.apple.com',
  'https://*.notify.windows.com',
];
const LOOPBACK = ['localhost', '127.0.0.1', '[::1]'];

type ReadSetting = <T>(name: VariableName, parse: (text: string) => T | Problem) => T | undefined;

export function readPushSettings(read: ReadSetting) {
  return {
    services: read('ROCKPOOL_PUSH_SERVICES', parsePushServices) ?? [],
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
