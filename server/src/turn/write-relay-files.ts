// Writes the directory that the nodes and the relay share: a secret, which is created once, and the relay's configuration.

import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '../replace-file.ts';
import { relayConfiguration } from './relay-configuration.ts';
import { type OwnRelay, secretFileOf } from './turn-settings.ts';

const SECRET_BYTES = 32;

/** Returns the path of the configuration. `shared` is the secret of the relays on other machines, if there are any. */
export function writeRelayFiles(relay: OwnRelay, shared = ''): string {
  mkdirSync(relay.dir, { recursive: true, mode: 0o700 });
  const secretFile = secretFileOf(relay);
  if (shared !== '') replaceFile(secretFile, shared);
  else if (!existsSync(secretFile))
    replaceFile(secretFile, randomBytes(SECRET_BYTES).toString('hex'));
  const path = join(relay.dir, 'turnserver.conf');
  replaceFile(path, relayConfiguration(relay.host, readFileSync(secretFile, 'utf8').trim(), relay));
  return path;
}
