// Creates, adds and removes the account's paper key.

import {
  type Bytes,
  equalBytes,
  NO_PAPER_KEY,
  PAPER_SECRET_BYTES,
  paperKeyHash,
  paperText,
  readPaperText,
  type UserState,
} from '@rockpool/protocol';
import type { ActionResult } from '../../base/result.ts';
import { failed, failureFromRefusal, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { newestState } from '../../identity/chains/stored-chain.ts';
import { paperKeyOf, signByPaperKey } from '../../identity/paper-signer.ts';
import { type AccountChange, changeAccount } from '../account/change-account.ts';
import { unusableInviteFailure } from '../sign-in/sign-in.ts';
import { resumeAccount } from '../sign-in/unfinished-account.ts';

/**
 * Returns the text of a new paper key, without storing it. Fails during sign-up if the invite is no longer valid, so
 * that the person does not write down a useless key.
 */
export async function createPaperKey(engine: FeatureContext): Promise<ActionResult<string>> {
  const text = paperText(engine.platform.random.bytes(PAPER_SECRET_BYTES));
  if (engine.session.hello === undefined) return failed('OFFLINE');
  if (engine.account() !== undefined) return succeeded(text);
  // If a sign-up was interrupted after the person had confirmed its paper key, it is completed first. If that signs the
  // device in, the caller does not need the new text.
  const resumed = await resumeAccount(engine);
  if (!resumed.ok) return resumed;
  return (engine.account() ? undefined : await unusableInviteFailure(engine)) ?? succeeded(text);
}

/**
 * Sets the account's paper key, which invalidates the former one. The former paper key signs the change if its text is
 * given. `removalsOf` adds removals to the same chain entry.
 */
export async function addPaperKey(
  engine: FeatureContext,
  text: string,
  former?: string,
  removalsOf?: (state: UserState) => AccountChange['change'],
): Promise<ActionResult> {
  const secret = readPaperText(text);
  if (!secret.ok) return failureFromRefusal(secret);
  const paper = paperKeyOf(engine.platform.crypto, secret.value);
  const recovery = paperKeyHash(paper.point);
  const changeOf = (state: UserState): AccountChange => {
    const change = { ...removalsOf?.(state), recovery };
    const ids = state.credentials.map(({ id }) => id);
    return {
      change,
      signers: ids.filter((id) => !change.passkeys?.some((it) => equalBytes(it, id))),
      paperKeySigns: (chainEntry) => signByPaperKey(paper, chainEntry),
    };
  };
  const done = await changeAccount(engine, changeOf, former);
  // After a failure the chain is checked, because the node may have applied the change and only its response was lost.
  // The former paper key would then already be invalid.
  return done.ok || (await hasPaperKey(engine, recovery)) ? succeeded() : done;
}

export function removePaperKey(engine: FeatureContext): Promise<ActionResult> {
  return changeAccount(engine, ({ credentials }) => {
    return { change: { recovery: NO_PAPER_KEY }, signers: credentials.map(({ id }) => id) };
  });
}

async function hasPaperKey(engine: FeatureContext, hash: Bytes): Promise<boolean> {
  const user = engine.account()?.user;
  if (user === undefined || (await engine.session.connection('auth')) === undefined) return false;
  await engine.chains.refreshUser(user);
  const chain = engine.chains.user(user);
  const { recovery } = chain === undefined ? {} : newestState(chain);
  return recovery !== undefined && equalBytes(recovery, hash);
}
