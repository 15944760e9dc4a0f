// Finds the host names (WebAuthn RP IDs) to which the administrators' passkeys are bound. It works for a running node
// and for a stopped one.

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { storedRows } from '@rockpool/cluster';
import { equalBytes, toHex } from '@rockpool/protocol';
import type { Config } from './config.ts';
import { askFacts } from './control/control-client.ts';
import { takesCommands } from './control/start-signal.ts';
import { ADMINS_KEY, KEY_PREFIXES, userStateKey } from './directory/keys.ts';
import { adminsRow, userStateRow } from './directory/rows.ts';

const SERVED_HOST_FILE = 'passkey-host';

export async function storeServedHost({ dataDir, rpId }: Config): Promise<void> {
  if ((await servedHost(dataDir)) !== rpId) await writeFile(join(dataDir, SERVED_HOST_FILE), rpId);
}

/**
 * Resolves with the host name for passkeys (RP ID) at the node's last start. A data directory of the first release does
 * not record that name.
 */
export function servedHost(dataDir: string): Promise<string | undefined> {
  return readFile(join(dataDir, SERVED_HOST_FILE), 'utf8').catch(() => undefined);
}

/** Rejects with ControlError or NodeError. */
export async function passkeyHostsAt(dataDir: string): Promise<readonly string[]> {
  if (await takesCommands(dataDir)) return (await askFacts(dataDir)).passkeyHosts;
  const found = new HostsInRows();
  for await (const row of storedRows(dataDir)) found.add(row);
  return found.hosts();
}

/** Collects the host names of the administrators' passkeys from database rows, which may come in any order. */
class HostsInRows {
  readonly #byUser = new Map<string, readonly string[]>();
  #admins: readonly string[] = [];

  add([key, value]: readonly [Uint8Array, Uint8Array]): void {
    if (equalBytes(key, ADMINS_KEY)) {
      this.#admins = adminsRow.decode(value).users.map(([, id]) => toHex(userStateKey(id)));
    } else if (key[0] === KEY_PREFIXES.userState) {
      const hosts = userStateRow.decode(value).credentials.map(({ rpId }) => rpId);
      this.#byUser.set(toHex(key), hosts);
    }
  }

  hosts(): readonly string[] {
    return this.#admins.flatMap((admin) => this.#byUser.get(admin) ?? []);
  }
}
