// Tells whether this device is signed in only for a limited time, for example on a borrowed computer.

import { findDevice } from '@rockpool/protocol';
import { newestState } from './chains/stored-chain.ts';
import type { AccountContext } from './context.ts';

export function isTemporaryDevice(context: Pick<AccountContext, 'account' | 'chains'>): boolean {
  const account = context.account();
  const chain = account && context.chains.user(account.user);
  if (account === undefined || chain === undefined) return false;
  return findDevice(newestState(chain), account.device)?.capability === 'temporary';
}
