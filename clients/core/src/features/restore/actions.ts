// Turns the backup of the person's keys, notes and settings on and off, and decrypts it with a passkey or the paper
// key.

import { type Bytes, readPaperText } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import { failureFromRefusal, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { passkeysOf } from '../../identity/chains/placeholder.ts';
import type { UserChain } from '../../identity/chains/stored-chain.ts';
import { PASSKEY_FAILURES } from '../../identity/passkey-failures.ts';
import { type SignInSecrets, unwrapOpener } from '../../identity/person/opener.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { BACKUP_SETTING, MAILBOX_SETTING } from '../../pool/rules/rules.ts';
import { failed } from './api.ts';
import type { SyncRuns } from './sync-runs.ts';
import { askForOpener } from './trials.ts';

export async function switchOwnPool(openPool: OpenPool, isOn: boolean): Promise<void> {
  const view = openPool.view();
  for (const key of [BACKUP_SETTING, MAILBOX_SETTING] as const) {
    if (isOn !== (view[key]?.isOn === true))
      await openPool.writeSecond('setting', { v: 1, key, value: isOn ? 'on' : 'off' });
  }
}

export async function setRestorable(
  engine: FeatureContext,
  syncRuns: SyncRuns,
  isOn: boolean,
): AsyncActionResult {
  const { ownPool: openPool, keyrings, trials } = syncRuns;
  const chain = openPool && engine.chains.user(openPool.ref);
  if (openPool === undefined || chain === undefined) return failed('CHAIN_AUTHORITY');
  if (!isOn) return switchOwnPool(openPool, false).then(() => succeeded());
  const rpId = engine.session.hello?.rpId;
  if (rpId === undefined) return failed('OFFLINE');
  // Right after sign-up, this device has not yet asked the servers whether they offer backups.
  if (syncRuns.service.offer === undefined)
    await syncRuns.service
      .readInfo()
      .catch(logOf(engine.platform, 'restore').warning('The mailbox has not described itself.'));
  if (!syncRuns.service.hasBackup) return failed('RESTORE_UNAVAILABLE');
  // An account without a passkey needs no prompt, because the paper key decrypts the keyring directly.
  if (passkeysOf(chain).length === 0) return switchOwnPool(openPool, true).then(() => succeeded());
  const asked = await askForOpener(engine, rpId, passkeysToAsk(syncRuns, chain));
  if (typeof asked === 'string') return failed(PASSKEY_FAILURES[asked]);
  const { trial, secret } = asked;
  const { credential } = trial;
  if (secret && keyrings.openers(chain).some((it) => unwrapOpener(it, secret)))
    trials.forget(credential);
  else trials.track(trial);
  await syncRuns.takeOpeners(chain);
  await switchOwnPool(await openPool.current(), true);
  return secret
    ? openWith(syncRuns, { passkey: { credential, secret } })
    : failed('RESTORE_NO_SECRET');
}

/**
 * Returns the passkeys to allow in the prompt. A browser picks whichever is nearest, so only the useful ones are
 * allowed, if there are any: those that can decrypt the backup while it is locked, and otherwise those that cannot yet.
 */
function passkeysToAsk({ keyrings, trials, isOn }: SyncRuns, chain: UserChain): readonly Bytes[] {
  const all = passkeysOf(chain).map(({ id }) => id);
  const helping = all.filter(
    (id) => !trials.gaveNoSecret(id) && keyrings.hasOpener(chain, id) === keyrings.isLocked,
  );
  return isOn && helping.length > 0 ? helping : all;
}

export async function restoreWithPaperKey(
  engine: FeatureContext,
  syncRuns: SyncRuns,
  text: string,
): AsyncActionResult {
  const secret = readPaperText(text);
  if (!secret.ok) return failureFromRefusal(secret);
  const { paperKeyOf } = await import('../../identity/paper-signer.ts');
  const { priv, point } = paperKeyOf(engine.platform.crypto, secret.value);
  return openWith(syncRuns, { paperKey: { priv, pub: point } });
}

async function openWith(syncRuns: SyncRuns, secrets: SignInSecrets): AsyncActionResult {
  if (!(await syncRuns.open(secrets))) return failed('RESTORE_UNAVAILABLE');
  return syncRuns.keyrings.isLocked ? failed('RESTORE_LOCKED') : succeeded();
}
