// Describes a message's delivery status in words.

import type { DeliveryStatus, Id } from '@rockpool/client-core';
import type { Message } from '../rights.ts';
import { t } from './texts.ts';

/**
 * Returns text such as "Delivered to Ada · left in the mailbox for Ben". `upload` describes how much of a file the
 * mailbox has.
 */
export function statusInWords(
  entry: Message,
  status: DeliveryStatus,
  upload: string | undefined,
  namesOf: (ids: readonly Id[]) => string,
): string {
  const { state, reached, awaited, isUploaded } = status;
  if (status.isUnpushed && state === 'left') return t('mark.notifying');
  const names = namesOf(awaited);
  if (state === 'left') return awaited.length > 0 ? t('mark.leftFor', { names }) : t('mark.left');
  const rest = awaited.length > 0 && t(isUploaded ? 'mark.restLeft' : 'mark.restWaits', { names });
  const first =
    state === 'here'
      ? hereInWords(entry, status)
      : state === 'seen'
        ? t('seenBy', { names: namesOf(entry.seenBy ?? []) })
        : reached.length > 0
          ? t('mark.deliveredTo', { names: namesOf(reached) })
          : t('mark.delivered');
  const hasAll = state !== 'here' && awaited.length === 0;
  const notifying = state !== 'here' && status.isUnpushed && t('mark.restUnpushed');
  return [first, rest, notifying, !hasAll && upload].filter(Boolean).join(' · ');
}

function hereInWords(
  { whisperTo }: Message,
  { copies, awaited, isBackedUp }: DeliveryStatus,
): string {
  // Other members' devices may store a whisper to forward it, but only the recipient's devices count as delivery.
  if (whisperTo !== undefined) return t('mark.notDelivered');
  if (copies === 0) return t(isBackedUp ? 'mark.backedUp' : 'mark.here');
  return awaited.length > 0 ? t('mark.ownDevices') : t('onOtherDevices', { count: copies });
}
