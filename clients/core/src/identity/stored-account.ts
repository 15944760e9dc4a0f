// Loads the account that an earlier run stored, and checks its expiry.

import type { Platform } from '../base/ports.ts';
import { openNodeConnection } from '../net/session/open-node-connection.ts';
import { type Account, loadAccount } from './account.ts';

/** An account whose keys are missing is ignored. */
export async function loadUsableAccount({ store, keys }: Platform): Promise<Account | undefined> {
  const account = await loadAccount(store);
  const held = account && (await keys.load(account.keys));
  return held && account;
}

/** This device's clock may be wrong, so a node has to confirm that the account has expired. */
export async function hasExpired(platform: Platform, { expiry }: Account): Promise<boolean> {
  if (expiry > platform.clock.nowMs()) return false;
  const connection = await openNodeConnection(platform);
  connection?.close();
  return connection?.hello !== undefined && expiry <= connection.hello.time;
}
