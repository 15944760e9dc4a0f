import type { DeliveryMark, Id, PoolView } from '@rockpool/client-core';
import { bytesInWords } from '../../ui/words.ts';
import type { Message } from '../rights.ts';
import { t } from './texts.ts';

type MailboxFile = NonNullable<PoolView['mailbox']>['files'][Id];

/** For example "Delivered to Ada · left in the mailbox for Ben". `file` says what the mailbox has of a file. */
export function markInWords(
  entry: Message,
  mark: DeliveryMark,
  file: MailboxFile | undefined,
  namesOf: (ids: readonly Id[]) => string,
): string {
  const { state, reached, awaited, outdated = [], isLeft } = mark;
  if (mark.isUnpushed && state === 'left') return t('mark.notifying');
  const others = awaited.filter((id) => !outdated.includes(id));
  const names = namesOf(others);
  const update = outdated.length > 0 && t('mark.restOutdated', { names: namesOf(outdated) });
  if (state === 'left') {
    const left = others.length > 0 ? t('mark.leftFor', { names }) : t('mark.left');
    return update ? `${left} · ${update}` : left;
  }
  const rest = others.length > 0 && t(isLeft ? 'mark.restLeft' : 'mark.restWaits', { names });
  const first =
    state === 'here'
      ? hereInWords(entry, mark)
      : state === 'seen'
        ? t('seenBy', { names: namesOf(entry.seenBy ?? []) })
        : reached.length > 0
          ? t('mark.deliveredTo', { names: namesOf(reached) })
          : t('mark.delivered');
  const hasAll = state !== 'here' && awaited.length === 0;
  const unpushed = state !== 'here' && mark.isUnpushed && t('mark.restUnpushed');
  return [first, rest, update, unpushed, !hasAll && fileInWords(entry, file)]
    .filter(Boolean)
    .join(' · ');
}

function hereInWords({ whisperTo }: Message, { copies, awaited }: DeliveryMark): string {
  // Other devices may carry a whisper, but only those of its recipient are counted.
  if (whisperTo !== undefined) return t('mark.notDelivered');
  if (copies === 0) return t('mark.here');
  return awaited.length > 0 ? t('mark.ownDevices') : t('onOtherDevices', { count: copies });
}

function fileInWords(entry: Message, file: MailboxFile | undefined): string | undefined {
  if (entry.kind !== 'file' || file === undefined || file.state === 'left') return undefined;
  if (file.state !== 'uploading') return t(`mark.${file.state}`);
  return t('mark.uploading', { part: bytesInWords(file.bytes), size: bytesInWords(entry.size) });
}
