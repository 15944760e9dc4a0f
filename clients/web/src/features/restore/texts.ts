// The translated texts about restoring on a new phone, and the choice of text for each state.

import type { ClientView, Me } from '@rockpool/client-core';
import english from '../../../messages/en/restore.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { mayUnlock, mayUnlockByPasskey, passkeysToSetUp } from './passkey-states.ts';

export const t = texts('restore', english);

/** Says what could be restored if this device were lost, and which single step would improve that most. */
export function restoreStatusInWords({ me, pools, ownPool }: ClientView): string {
  const restore = me?.restore;
  if (me === undefined || restore === undefined) return t('outlook.noServer');
  if (restore.isLocked) return lockedInWords(me);
  if (!restore.isOn) return t('outlook.off');
  if (ownPool?.backup?.error === 'paused') return t('outlook.paused');
  if (restore.state === 'failed' || ownPool?.backup?.error) return t('outlook.failed');
  const isSaving = [ownPool, ...pools].some((it) => it?.backup?.isSaving);
  if (restore.state === 'checking' || isSaving) return t('outlook.checking');
  if (restore.openingPasskeys === 0 && !restore.paperKeyOpens)
    return t(passkeysToSetUp(me).length > 0 ? 'outlook.noKey' : 'outlook.noSecret');
  const key = restore.openingPasskeys > 0 ? 'passkey' : 'paper';
  const count = pools.filter((it) => !it.backup?.isOn || it.backup.error).length;
  const outlook = t(count === 0 ? 'outlook.all' : 'outlook.most', { key, count });
  const lacking = me.passkeys.filter((it) => restore.withoutOpener?.includes(it.passkeyId)).length;
  return key === 'passkey' && lacking > 0
    ? `${outlook} ${t('outlook.notAll', { count: lacking })}`
    : outlook;
}

/** The text names only the kinds of keys that can unlock the saved data on this device. */
export function lockedInWords(me: Me): string {
  if (!mayUnlock(me)) return t('locked.noKey');
  if (!mayUnlockByPasskey(me)) return t('locked.paper');
  return t(me.restore?.paperKeyOpens ? 'locked' : 'locked.passkey');
}

/** Says whether this passkey can restore the person's data. Returns undefined while restoring is off or locked. */
export function passkeyOutlookInWords({ restore }: Me, passkeyId: string): string | undefined {
  if (!restore?.isOn || restore.isLocked) return undefined;
  if (!restore.withoutOpener?.includes(passkeyId))
    return t(restore.state === 'saved' ? 'passkey.opens' : 'passkey.checking');
  return t(restore.withoutSecret?.includes(passkeyId) ? 'passkey.cannot' : 'passkey.unfinished');
}
