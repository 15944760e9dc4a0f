// Puts the state of a shared folder and of its backup into words. Only the agent's window needs these texts, so they
// are not in the page's first load.

import type { FolderSummary } from '@rockpool/client-core/window';
import english from '../../../messages/en/folder-state.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { bytesInWords, listInWords } from '../../ui/words.ts';
import { t as common } from './texts.ts';

export const t = texts('folder-state', english);

export function stateInWords({ overall, unsent, people, here, isBackedUp }: FolderSummary): string {
  const count = unsent?.changes ?? 0;
  if (overall === 'sending') return t(unsent?.isForBackup ? 'backingUp' : 'sending', { count });
  if (overall === 'unsent' || overall === 'notBackedUp') return t(overall, { count });
  if (overall === 'unchecked') return t(overall);
  if (overall === 'offered' && people.length === 0)
    return isBackedUp ? t('offered') : common('allOff');
  if (overall === 'offered') return common('offeredBy', { names: listInWords(people) });
  if (overall === 'working' && here?.neededFiles)
    return common('fetching', {
      count: here.neededFiles,
      size: bytesInWords(here.neededBytes - here.arrivedBytes),
    });
  return common(`state.${overall}`);
}

/** Says why changes cannot be sent from this computer. Returns undefined if nothing blocks them. */
export function obstacleInWords({ unsent }: FolderSummary): string | undefined {
  if (unsent?.reason === undefined) return undefined;
  const { reason, isForBackup } = unsent;
  if (reason === 'needsComputer') return t(reason);
  return isForBackup ? t(`backup.${reason}`) : t(`mailbox.${reason}`);
}
