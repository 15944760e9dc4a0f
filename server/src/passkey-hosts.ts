// Finds out to which host names the passkeys of a node's administrators are bound, whether the node runs or not.

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { applicationRows, storedRows, verifyBackup } from '@rockpool/cluster';
import { equalBytes, toHex } from '@rockpool/protocol';
import type { Config } from './config.ts';
import { askBackup, askFacts, ControlError } from './control/control-client.ts';
import { takesCommands } from './control/start-signal.ts';
import { ADMINS_KEY, KEY_PREFIXES, userStateKey } from './directory/keys.ts';
import { adminsRow, userStateRow } from './directory/rows.ts';

const SERVED_HOST_FILE = 'passkey-host';

export async function keepServedHost({ dataDir, rpId }: Config): Promise<void> {
  if ((await servedHost(dataDir)) !== rpId) await writeFile(join(dataDir, SERVED_HOST_FILE), rpId);
}

/** The name for passkeys at the node's last start. Older versions do not note it. */
export function servedHost(dataDir: string): Promise<string | undefined> {
  return readFile(join(dataDir, SERVED_HOST_FILE), 'utf8').catch(() => undefined);
}

/** Rejects with ControlError or NodeError. */
export async function passkeyHostsAt(dataDir: string): Promise<readonly string[]> {
  const found = new HostsInRows();
  if (!(await takesCommands(dataDir))) {
    for await (const row of storedRows(dataDir)) found.add(row);
    return found.hosts();
  }
  try {
    return (await askFacts(dataDir)).passkeyHosts;
  } catch (error) {
    if (!(error instanceof ControlError && error.code === 'PROTOCOL_MALFORMED')) throw error;
  }
  // The first release shows its rows only in a backup.
  await verifyBackup(askBackup(dataDir), (part) => {
    if (part.kind === 'rows') for (const row of applicationRows(part.rows)) found.add(row);
  });
  return found.hosts();
}

/** Takes rows in any order. */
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
