// Reads ROCKPOOL_INSTALLERS, which says where the installers of the desktop app are.

import { isAbsolute } from 'node:path';
import type { Environment } from '@rockpool/cli';
import { Problem } from './setting-values.ts';
import { normalise } from './settings.ts';
import { isInCompose } from './turn/compose-services.ts';

/** An `address` is a URL that ends with a slash, and may contain `{version}`. */
export type InstallersLocation = { readonly folder: string } | { readonly address: string };

/** A relative path is refused, because a URL without its https:// would be mistaken for a relative path. */
export function parseInstallers(text: string): InstallersLocation | undefined | Problem {
  if (text === '') return undefined;
  if (isAbsolute(text)) return { folder: text };
  // Every client learns the URL, so the URL must not contain a password.
  return /^https:\/\/(?!\/)[!-~]+$/.test(text) && !/[@?#]/.test(text) && URL.canParse(text)
    ? { address: text.replace(/\/?$/, '/') }
    : new Problem(
        'must be the absolute path of a folder, or its https:// address without password or query',
      );
}

/** The compose file of 0.5.0 passes the setting as INSTALLERS_AT, which must keep working. */
export function installersOfCompose(env: Environment): ReturnType<typeof parseInstallers> {
  return parseInstallers(normalise((isInCompose(env) && env['INSTALLERS_AT']) || ''));
}
