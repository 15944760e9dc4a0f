import { findDevice } from '@rockpool/protocol';
import type { Core } from '../core.ts';
import { newestState } from './chains/held-chain.ts';

/** Whether this device is signed in for a limited time, for example on a borrowed computer. */
export function isTemporaryDevice(core: Pick<Core, 'account' | 'chains'>): boolean {
  const account = core.account();
  const chain = account && core.chains.user(account.user);
  if (account === undefined || chain === undefined) return false;
  return findDevice(newestState(chain), account.device)?.capability === 'temporary';
}
