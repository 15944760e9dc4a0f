// Makes the account changes that a passkey or the paper key must sign, so that a stolen device cannot make them:
// changing the passkeys and revoking other devices.

import {
  type Bytes,
  chainEntryHash,
  encodeCbor,
  encodeEnvelope,
  equalBytes,
  friendlyName,
  fromHex,
  NO_PAPER_KEY,
  refuse,
  type Signature,
  USER_PASSKEYS_MAX,
  type UserChange,
  type UserState,
} from '@rockpool/protocol';
import type { ActionResult } from '../../base/result.ts';
import { failureFromRefusal, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { isPaperKeyEnough, passkeysOf } from '../../identity/chains/placeholder.ts';
import { newestState, type UserChain } from '../../identity/chains/stored-chain.ts';
import { PASSKEY_FAILURES } from '../../identity/passkey-failures.ts';
import { submitUserChainEntry } from '../../identity/submit-chain-entry.ts';
import type { Id } from '../../view/entries.ts';
import { prfResultsOf, tryNewPasskey } from '../restore/trials.ts';
import type { NewPasskey } from './api.ts';
import { failed } from './api.ts';

export interface AccountChange {
  readonly change: Pick<UserChange, 'add' | 'passkeys' | 'devices' | 'recovery'>;
  /** Any one of these passkeys may sign the change. */
  readonly signers: readonly Bytes[];
  /** If the change sets a new paper key, this function adds that key's signature. */
  readonly paperKeySigns?: (chainEntry: Bytes) => Promise<Signature>;
  /** Runs before the chain entry is submitted but after the prompt, so that cancelling the prompt changes nothing. */
  readonly onceSigned?: () => Promise<ActionResult>;
}

const CHALLENGE_BYTES = 32;

/** Creates a passkey, which belongs to the account only after `addPasskey`. */
export async function createPasskey(engine: FeatureContext): Promise<ActionResult<NewPasskey>> {
  const state = ownState(engine);
  const rpId = engine.session.hello?.rpId;
  if (state === undefined || rpId === undefined) return failed('OFFLINE');
  const made = await registerPasskey(engine, rpId, state);
  // To decrypt the data saved for a restore, the new passkey needs a second prompt. That prompt comes immediately,
  // because the person may put the authenticator away before confirming the change with an existing passkey.
  const isSaving = engine.view().me?.restore?.isOn;
  const trial = made.ok && isSaving && (await tryNewPasskey(engine, made.value));
  if (trial) prfResultsOf(engine)?.track(trial);
  return made;
}

/** Creates a passkey with this account's user handle, in an authenticator that has no passkey for the account. */
export async function registerPasskey(
  { names, platform }: FeatureContext,
  rpId: string,
  { handle, credentials }: UserState,
): Promise<ActionResult<NewPasskey>> {
  if (credentials.length >= USER_PASSKEYS_MAX) return failed('PASSKEY_LIMIT');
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

/** Adds a new passkey to the account. One of the account's existing passkeys signs the change. */
export function addPasskey(
  engine: FeatureContext,
  add: NewPasskey,
  paperKey?: string,
): Promise<ActionResult> {
  return changeAccount(
    engine,
    (state) => ({ change: { add }, signers: remainingPasskeyIds(state) }),
    paperKey,
  );
}

/** Removes a passkey from the account but not from its authenticator, because the passkey may still unlock a browser. */
export async function removePasskey(
  engine: FeatureContext,
  passkey: Id,
  paperKey?: string,
): Promise<ActionResult> {
  const id = fromHex(passkey);
  if (id === undefined) return failed('CHAIN_UNKNOWN');
  const change = { passkeys: [id] };
  return changeAccount(
    engine,
    (state) => ({ change, signers: remainingPasskeyIds(state, id) }),
    paperKey,
  );
}

/**
 * Builds the chain entry, and has one of the passkeys in `signers` sign its hash. If another entry reaches the chain
 * first, the person is prompted again. If `paperKey` is given, the paper key signs instead.
 */
export async function changeAccount(
  engine: FeatureContext,
  changeOf: (state: UserState) => AccountChange,
  paperKey?: string,
): Promise<ActionResult> {
  // An offline device fails early, so that the person is not prompted for a passkey in vain.
  if (engine.session.hello === undefined) return failed('OFFLINE');
  let failure: ActionResult | undefined;
  const submitted = await submitUserChainEntry(engine, async (state) => {
    const { ref: user, seq, head: prev } = state;
    const wanted = changeOf(state);
    const { change, paperKeySigns, onceSigned } = wanted;
    const place = { v: 1, kind: 'user.change', user, seq: seq + 1, prev };
    const chainEntry = encodeCbor({ ...place, time: engine.session.nowMs(), ...change });
    const signed = await authorize(engine, chainEntry, wanted, paperKey);
    if (!signed.ok) {
      failure = signed;
      return refuse('AUTH_PASSKEY', 'nobody has signed');
    }
    const prepared = await onceSigned?.();
    if (prepared?.ok === false) {
      failure = prepared;
      return refuse('CHAIN_AUTHORITY', 'the change was not prepared');
    }
    const sigs = [signed.value, ...(paperKeySigns ? [await paperKeySigns(chainEntry)] : [])];
    return { ok: true, value: encodeEnvelope({ v: 1, link: chainEntry, sigs }) };
  });
  if (failure !== undefined) return failure;
  if (submitted === 'offline' || !submitted.ok) return failureFromRefusal(submitted);
  return succeeded();
}

/**
 * [CLI-45] Has a passkey or the paper key sign the chain entry. An account created without a passkey has a placeholder
 * credential, which cannot sign and so does not count as a passkey here.
 */
async function authorize(
  engine: FeatureContext,
  chainEntry: Bytes,
  { change, signers }: AccountChange,
  paperKey: string | undefined,
): Promise<ActionResult<Signature>> {
  const chain = ownChain(engine);
  if (chain === undefined) return failed('CHAIN_UNKNOWN');
  const state = newestState(chain);
  const allow = signers.filter((it) => passkeysOf(chain).some(({ id }) => equalBytes(id, it)));
  // Browsers treat an empty allow list as permission to use any passkey.
  if (allow.length === 0) {
    if (!isPaperKeyEnough(chain)) return failed('PASSKEY_LAST');
    const closes = change.passkeys?.length === state.credentials.length;
    if (change.recovery === NO_PAPER_KEY && !closes) return failed('PAPER_KEY_LAST');
    if (paperKey === undefined) return failed('PAPER_KEY_NEEDED');
  }
  const { crypto, passkeys } = engine.platform;
  if (paperKey !== undefined) {
    // The signer is imported lazily, to keep its elliptic-curve library out of the first page load.
    const { ownPaperKey, signByPaperKey } = await import('../../identity/paper-signer.ts');
    const paper = ownPaperKey(crypto, state, paperKey);
    return paper ? succeeded(await signByPaperKey(paper, chainEntry)) : failed('PAPER_KEY_WRONG');
  }
  const rpId = engine.session.hello?.rpId ?? '';
  const signed = await passkeys.authenticate({
    rpId,
    challenge: chainEntryHash(chainEntry),
    allow,
  });
  if (typeof signed === 'string') return failed(PASSKEY_FAILURES[signed]);
  const { credential, authData, clientData, sig } = signed;
  return succeeded({ by: 'passkey', credential, authData, clientData, sig });
}

/** Returns the ids of the passkeys that may sign. The passkey being removed is excluded, because it may be lost. */
export function remainingPasskeyIds({ credentials }: UserState, removed?: Bytes): readonly Bytes[] {
  const ids = credentials.map(({ id }) => id);
  return removed === undefined ? ids : ids.filter((id) => !equalBytes(id, removed));
}

export function ownChain(engine: FeatureContext): UserChain | undefined {
  const account = engine.account();
  return account && engine.chains.user(account.user);
}

export function ownState(engine: FeatureContext): UserState | undefined {
  const chain = ownChain(engine);
  return chain && newestState(chain);
}
