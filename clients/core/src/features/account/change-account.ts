// Changes that a passkey must sign, so that a stolen device cannot make them: other passkeys, and the end of other devices.

import {
  type Bytes,
  encodeCbor,
  encodeEnvelope,
  equalBytes,
  friendlyName,
  fromHex,
  linkHash,
  refuse,
  type Signature,
  type UserChange,
  type UserState,
} from '@rockpool/protocol';
import type { PasskeyFailure } from '../../base/ports.ts';
import { failed, failedBy, succeeded } from '../../base/result.ts';
import type { Core } from '../../core.ts';
import { newestState } from '../../identity/chains/held-chain.ts';
import { submitUserLink } from '../../identity/submit-link.ts';
import type { NewPasskey } from '../../view/account.ts';
import type { ActionResult, Id } from '../../view/client.ts';

export interface AccountChange {
  readonly change: Pick<UserChange, 'add' | 'passkeys' | 'devices' | 'recovery'>;
  /** The passkeys of which one signs. */
  readonly signers: readonly Bytes[];
  /** A new paper key signs too. */
  readonly paperKeySigns?: (link: Bytes) => Promise<Signature>;
}

const CHALLENGE_BYTES = 32;

export const PASSKEY_FAILURES = {
  cancelled: 'PASSKEY_CANCELLED',
  unavailable: 'PASSKEY_UNAVAILABLE',
  exists: 'PASSKEY_EXISTS',
  otherHost: 'PASSKEY_OTHER_HOST',
  last: 'PASSKEY_LAST',
} as const satisfies Record<PasskeyFailure | 'last', string>;

/** The new passkey does not belong to the account before `addPasskey`. */
export async function createPasskey(core: Core): Promise<ActionResult<NewPasskey>> {
  const state = ownState(core);
  const rpId = core.session.hello?.rpId;
  if (state === undefined || rpId === undefined) return failed('OFFLINE');
  return refuseOldCluster(core) ?? registerPasskey(core, rpId, state);
}

/** Makes a passkey with the handle of this account, in a place that has none of it. */
export async function registerPasskey(
  { names, platform }: Core,
  rpId: string,
  { handle, credentials }: UserState,
): Promise<ActionResult<NewPasskey>> {
  const made = await platform.passkeys.register({
    rpId,
    challenge: platform.random.bytes(CHALLENGE_BYTES),
    userHandle: handle,
    userName: names.chosen?.name ?? friendlyName(handle).name,
    exclude: credentials.map(({ id }) => id),
  });
  if (typeof made === 'string') return failed(PASSKEY_FAILURES[made]);
  const { credential: id, coseKey: key } = made;
  return succeeded({ id, key, rpId, origins: [platform.sockets.origin] });
}

/** A passkey that the account has signs that the new one belongs to it. */
export function addPasskey(core: Core, add: NewPasskey): Promise<ActionResult> {
  return changeAccount(core, (state) => ({ change: { add }, signers: remaining(state) }));
}

/** The passkey itself stays where it is kept, because a browser may be locked with it. */
export async function removePasskey(core: Core, passkey: Id): Promise<ActionResult> {
  const id = fromHex(passkey);
  if (id === undefined) return failed('CHAIN_UNKNOWN');
  return changeAccount(core, (state) => {
    return { change: { passkeys: [id] }, signers: remaining(state, id) };
  });
}

/**
 * One of the passkeys `signers` signs the hash of the link, which this device built. If another link came first, it is asked
 * again.
 */
export async function changeAccount(
  core: Core,
  changeOf: (state: UserState) => AccountChange,
): Promise<ActionResult> {
  const refusal = refuseOldCluster(core);
  if (refusal !== undefined) return refusal;
  const { passkeys } = core.platform;
  const rpId = core.session.hello?.rpId ?? '';
  let failure: keyof typeof PASSKEY_FAILURES | undefined;
  const submitted = await submitUserLink(core, async (state) => {
    const { ref: user, seq, head: prev } = state;
    const { change, signers: allow, paperKeySigns } = changeOf(state);
    const place = { v: 1, kind: 'user.change', user, seq: seq + 1, prev };
    const link = encodeCbor({ ...place, time: core.session.nowMs(), ...change });
    // Browsers take an empty list for permission to use any passkey.
    const isLast = allow.length === 0;
    const signed = isLast
      ? 'last'
      : await passkeys.authenticate({ rpId, challenge: linkHash(link), allow });
    if (typeof signed === 'string') {
      failure = signed;
      return refuse('AUTH_PASSKEY', 'no passkey has signed');
    }
    const { credential, authData, clientData, sig } = signed;
    const passkey = { by: 'passkey' as const, credential, authData, clientData, sig };
    const sigs = paperKeySigns === undefined ? [passkey] : [passkey, await paperKeySigns(link)];
    return { ok: true, value: encodeEnvelope({ v: 1, link, sigs }) };
  });
  if (failure !== undefined) return failed(PASSKEY_FAILURES[failure]);
  if (submitted === 'offline' || !submitted.ok) return failedBy(submitted);
  return succeeded();
}

/** A passkey that is being removed may be lost, so another one signs. */
export function remaining({ credentials }: UserState, removed?: Bytes): readonly Bytes[] {
  const ids = credentials.map(({ id }) => id);
  return removed === undefined ? ids : ids.filter((id) => !equalBytes(id, removed));
}

export function ownState(core: Core): UserState | undefined {
  const account = core.account();
  const chain = account && core.chains.user(account.user);
  return chain && newestState(chain);
}

/** Asks for no passkey in vain. */
export function refuseOldCluster({ session }: Core): ReturnType<typeof failed> | undefined {
  if (session.hello === undefined) return failed('OFFLINE');
  return (session.hello.level ?? 1) < 2 ? failed('CHAIN_LEVEL') : undefined;
}
