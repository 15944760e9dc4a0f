// Undoes somebody else's use of a person's paper key: one signature removes everything that was added with the key.

import { type Bytes, NO_PAPER_KEY, toHex, type UserState } from '@rockpool/protocol';
import type { ActionResult } from '../../base/result.ts';
import { failed, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { accountHistory } from '../../identity/chains/account-history.ts';
import { PAPER_KEY, readPaperKeyUses } from '../../identity/chains/paper-key-uses.ts';
import { isPaperKeyEnough, passkeysOf } from '../../identity/chains/placeholder.ts';
import { changeAccount, ownChain, ownState } from '../account/change-account.ts';
import type { PaperKeyUse } from './api.ts';
import { addPaperKey } from './paper-key.ts';

export function findPaperKeyUse(
  engine: FeatureContext,
  afterMs: number,
): ActionResult<PaperKeyUse> {
  const [chain, state] = [ownChain(engine), ownState(engine)];
  if (chain === undefined || state === undefined) return failed('AUTH_REQUIRED');
  const { devices, passkeys, isKeyKnown } = addedWithPaperKey(engine, state, afterMs);
  const [deviceIds, passkeyIds] = [devices.map(toHex), passkeys.map(toHex)];
  const needsNewKey = isPaperKeyEnough(chain) && passkeys.length === passkeysOf(chain).length;
  const isNeeded = needsNewKey && isKeyKnown;
  return succeeded({ deviceIds, passkeyIds, isKeyKnown, ...(isNeeded && { needsNewKey }) });
}

export async function undoPaperKeyUse(
  engine: FeatureContext,
  afterMs: number,
  text?: string,
  former?: string,
): Promise<ActionResult> {
  const removalsOf = (state: UserState) => {
    const { devices, passkeys, isKeyKnown } = addedWithPaperKey(engine, state, afterMs);
    return {
      ...(devices.length === 0 ? {} : { devices }),
      ...(passkeys.length === 0 ? {} : { passkeys }),
      ...(isKeyKnown ? { recovery: NO_PAPER_KEY } : {}),
    };
  };
  const changeOf = (state: UserState) => {
    const change = removalsOf(state);
    const ids = state.credentials.map(({ id }) => id);
    return { change, signers: ids.filter((id) => !change.passkeys?.includes(id)) };
  };
  const done = await (text === undefined
    ? changeAccount(engine, changeOf)
    : addPaperKey(engine, text, former, removalsOf));
  if (done.ok) await engine.followUpRemovals();
  return done;
}

/**
 * Returns what was added with the paper key after `afterMs`. This device and everything that was added before it are
 * never included.
 */
function addedWithPaperKey(engine: FeatureContext, state: UserState, afterMs: number) {
  const account = engine.account();
  const chain = account && engine.chains.user(account.user);
  if (account === undefined || chain === undefined)
    return { devices: [], passkeys: [], isKeyKnown: false };
  const arrived = accountHistory(chain).arrivedSeq.get(toHex(account.device)) ?? 0;
  const uses = readPaperKeyUses(chain);
  const isUsed = (id: string) => {
    const seq = uses.get(id) ?? 0;
    return seq > arrived && (chain.entries[seq]?.time ?? 0) > afterMs;
  };
  const isListed = ({ id }: { readonly id: Bytes }) => isUsed(toHex(id));
  // A device that signed itself out can still be revoked, so that any backdated records that it writes do not count.
  const open = state.devices.filter(({ ended }) => ended === undefined || ended.by === 'device');
  return {
    devices: open.filter(isListed).map(({ id }) => id),
    passkeys: state.credentials.filter(isListed).map(({ id }) => id),
    isKeyKnown: state.recovery !== undefined && isUsed(PAPER_KEY),
  };
}
