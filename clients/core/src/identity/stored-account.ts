// Loads the account that an earlier run stored, and checks its expiry.

import { findDevice } from '@rockpool/protocol';
import type { Platform } from '../base/ports.ts';
import { authenticateDevice, type SessionDevice } from '../net/session/authenticate-device.ts';
import { openNodeConnection } from '../net/session/open-node-connection.ts';
import { refusedAs } from '../net/session/refusals.ts';
import { type Account, loadAccount } from './account.ts';
import type { Chains } from './chains/chains.ts';

/** An account whose keys are missing is ignored. */
export async function loadUsableAccount({ store, keys }: Platform): Promise<Account | undefined> {
  const account = await loadAccount(store);
  const stored = account && (await keys.load(account.keys));
  return stored && account;
}

/** The expiry is read from the chain, because the stored account has only the initial expiry of the sign-in. */
export function expiryOf(chains: Pick<Chains, 'user'>, { user, device, expiry }: Account): number {
  const state = chains.user(user)?.states.at(-1);
  return (state && findDevice(state, device)?.expiry) ?? expiry;
}

/**
 * Returns true only if a node confirms that the sign-in has expired. This device cannot tell alone: its clock may be
 * wrong, and its copy of the chain may lack an extension after a lost response or a restore from a backup.
 */
export async function hasExpired(platform: Platform, device: SessionDevice, expiry: number) {
  if (expiry > platform.clock.nowMs()) return false;
  const connection = await openNodeConnection(platform);
  try {
    const hello = connection?.hello;
    if (connection === undefined || hello === undefined || expiry > hello.time) return false;
    const { origin } = platform.sockets;
    const options = { origin, nowMs: () => hello.time, restoreChainEntries: undefined };
    const answer = await authenticateDevice(connection, hello, device, options);
    return answer !== 'closed' && !answer.ok && refusedAs(answer, hello) !== undefined;
  } finally {
    connection?.close();
  }
}
