import type { ClientView } from '@rockpool/client-core';
import english from '../../../messages/en/restore.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('restore', english);

/** What would come back if this device were lost, and the one step that improves it most. */
export function outlookInWords({ me, pools, ownPool }: ClientView): string {
  const restore = me?.restore;
  if (restore === undefined) return t('outlook.noServer');
  if (!restore.isOn) return t('outlook.off');
  if (ownPool?.backup?.trouble === 'paused') return t('outlook.paused');
  if (restore.state === 'failed' || ownPool?.backup?.trouble) return t('outlook.failed');
  const isSaving = [ownPool, ...pools].some((it) => it?.backup?.isSaving);
  if (restore.state === 'checking' || isSaving) return t('outlook.checking');
  if (restore.openingPasskeys === 0 && !restore.paperKeyOpens) return t('outlook.noKey');
  const key = restore.openingPasskeys > 0 ? 'passkey' : 'paper';
  const count = pools.filter((it) => !it.backup?.isOn || it.backup.trouble).length;
  return t(count === 0 ? 'outlook.all' : 'outlook.most', { key, count });
}
