// Reads and checks ROCKPOOL_APP_ORIGINS. These origins are kept out of `config.origins`, whose pages may use the
// members' passkeys.

import type { Environment } from '@rockpool/cli';
import { isAppOrigin, isLocalOrigin, PROGRAM_ORIGIN } from '@rockpool/protocol/app';
import { Problem, splitList } from './setting-values.ts';

/** This entry in ROCKPOOL_APP_ORIGINS allows apps that are served from localhost, on any port. */
export const LOCALHOST = 'localhost';

export function parseAppOrigins(text: string): readonly string[] | Problem {
  const origins = splitList(text).map((it) => {
    const url = URL.parse(it);
    return url !== null && url.href === `${url.origin}/` ? url.origin : it;
  });
  return origins.every((it) => it === LOCALHOST || isAppOrigin(it))
    ? origins
    : new Problem(
        'must be origins such as https://app.example.org, or localhost, separated by commas',
      );
}

/** The compose file passes the setting as APP_ORIGINS, because the previous release refuses ROCKPOOL_APP_ORIGINS. */
export function appOriginsOfCompose(env: Environment): readonly string[] | Problem {
  return parseAppOrigins(env['APP_ORIGINS'] ?? '');
}

/**
 * Invalid origins from the compose file are ignored, because a mistake in .env must not stop the nodes. The `settings`
 * service reports the mistake.
 */
export function readAppOrigins(own: readonly string[] | undefined, env: Environment) {
  const passed = appOriginsOfCompose(env);
  const appOrigins = [...(own ?? []), ...(passed instanceof Problem ? [] : passed)];
  return appOrigins.length > 0 ? { appOrigins } : {};
}

export function allowsApp(allowed: readonly string[], origin: string): boolean {
  if (origin === PROGRAM_ORIGIN) return true;
  if (isLocalOrigin(origin) && allowed.includes(LOCALHOST)) return true;
  return isAppOrigin(origin) && allowed.includes(origin);
}
