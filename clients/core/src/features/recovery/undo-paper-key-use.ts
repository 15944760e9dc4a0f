// For a person whose paper key somebody else found and used: one signature takes away all that came of it.

import { type Bytes, NO_PAPER_KEY, toHex, type UserState } from '@rockpool/protocol';
import { failed, succeeded } from '../../base/result.ts';
import type { Core } from '../../core.ts';
import { accountHistory } from '../../identity/chains/account-history.ts';
import { PAPER_KEY, readPaperKeyUses } from '../../identity/chains/paper-key-uses.ts';
import type { PaperKeyUse } from '../../view/account.ts';
import type { ActionResult } from '../../view/client.ts';
import { changeAccount, ownState } from '../account/change-account.ts';

export function findPaperKeyUse(core: Core, afterMs: number): ActionResult<PaperKeyUse> {
  const state = ownState(core);
  if (state === undefined) return failed('AUTH_REQUIRED');
  const { devices, passkeys, isKeyKnown } = usedAfter(core, state, afterMs);
  const [deviceIds, passkeyIds] = [devices.map(toHex), passkeys.map(toHex)];
  return succeeded({ deviceIds, passkeyIds, isKeyKnown });
}

export async function undoPaperKeyUse(core: Core, afterMs: number): Promise<ActionResult> {
  const done = await changeAccount(core, (state) => {
    const { devices, passkeys, isKeyKnown } = usedAfter(core, state, afterMs);
    const change = {
      ...(devices.length === 0 ? {} : { devices }),
      ...(passkeys.length === 0 ? {} : { passkeys }),
      ...(isKeyKnown ? { recovery: NO_PAPER_KEY } : {}),
    };
    const ids = state.credentials.map(({ id }) => id);
    return { change, signers: ids.filter((id) => !passkeys.includes(id)) };
  });
  if (done.ok) await core.followUpRemovals();
  return done;
}

/** This device and all that came before it are no result of a later use. */
function usedAfter(core: Core, state: UserState, afterMs: number) {
  const account = core.account();
  const chain = account && core.chains.user(account.user);
  if (account === undefined || chain === undefined)
    return { devices: [], passkeys: [], isKeyKnown: false };
  const arrived = accountHistory(chain).arrivedSeq.get(toHex(account.device)) ?? 0;
  const uses = readPaperKeyUses(chain);
  const isUsed = (id: string) => {
    const seq = uses.get(id) ?? 0;
    return seq > arrived && (chain.links[seq]?.time ?? 0) > afterMs;
  };
  const isListed = ({ id }: { readonly id: Bytes }) => isUsed(toHex(id));
  // A device that signed itself out can still be shut out, so that nothing counts that it writes with old dates.
  const open = state.devices.filter(({ ended }) => ended === undefined || ended.by === 'device');
  return {
    devices: open.filter(isListed).map(({ id }) => id),
    passkeys: state.credentials.filter(isListed).map(({ id }) => id),
    isKeyKnown: state.recovery !== undefined && isUsed(PAPER_KEY),
  };
}
