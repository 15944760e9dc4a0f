// Describes a file's transfer for its card, the details of its message, and the list of transfers.

import type { FileEntry, Id } from '@rockpool/client-core';
import { bytesInWords, secondsInWords, withCommas } from '../../ui/words.ts';
import { t } from './texts.ts';

/**
 * Returns an empty string if the file is complete and not being sent. Whether a sent file has reached the others is
 * shown by its message's delivery status instead.
 */
export function transferWords(entry: FileEntry, isInMailbox = false): string {
  const { transfer } = entry;
  switch (transfer.state) {
    case 'waiting':
      if (transfer.queued) return t('queued');
      if (transfer.onRequest) return requestWords(entry);
      return t(isInMailbox ? 'comesFromMailbox' : 'waiting');
    case 'receiving': {
      const parts = [
        t('partOf', { part: bytesInWords(transfer.bytesHeld), size: bytesInWords(entry.size) }),
      ];
      if (transfer.bytesPerSecond > 0)
        parts.push(t('perSecond', { size: bytesInWords(transfer.bytesPerSecond) }));
      if (transfer.secondsLeft !== undefined) parts.push(secondsInWords(transfer.secondsLeft));
      return parts.join(' · ');
    }
    case 'failed':
      if (transfer.failure === 'STORE_NO_FILES') return t('stoppedNoFiles');
      return transfer.failure === 'STORE_FULL' ? t('stoppedFull') : t('stopped');
    case 'complete':
      return entry.mine && transfer.bytesPerSecond > 0 ? sendingWords(entry) : '';
  }
}

/** Says which devices have the file, for the details of its message. */
export function copyWords(entry: FileEntry): string {
  if (entry.transfer.state !== 'complete') return transferWords(entry);
  return entry.mine ? sharedWords(entry) : t('complete');
}

function requestWords({ transfer, size: bytes }: FileEntry): string {
  const size = bytesInWords(bytes);
  if (transfer.isOriginalLost) return t('originalLost');
  if (!transfer.isPaused) return t('question', { size });
  return t('paused', { part: bytesInWords(transfer.bytesHeld), size });
}

/**
 * Returns the text that precedes `transferWords` on a card: the number of files, and the size unless `transferWords`
 * includes it.
 */
export function factWords({ folder, size, transfer }: FileEntry): string {
  const hasSize =
    transfer.state === 'receiving' || (transfer.onRequest && !transfer.isOriginalLost);
  const facts = [folder && t('several', { count: folder.files }), !hasSize && bytesInWords(size)];
  return facts.filter(Boolean).join(' · ');
}

/** Returns a hint that helps the person decide what to do with the file, or undefined if there is none. */
export function hintWords(
  { transfer, mine }: FileEntry,
  isInMailbox = false,
  inBackup?: string,
): string | undefined {
  const { peopleOnline: count = 0, isOriginal, isUnsent, isOriginalLost, isKept } = transfer;
  if (isOriginalLost && count === 0) return t('attachAgain');
  if (transfer.onRequest && transfer.lacksSpace) return t('lacksRoom');
  if (transfer.onRequest && count === 0 && inBackup) return inBackup;
  if (transfer.onRequest)
    return count === 0 && isInMailbox ? t('inMailbox') : t('peopleOnline', { count });
  if (mine && transfer.withoutSpace)
    return t('withoutRoom', { names: withCommas(transfer.withoutSpace) });
  if (isOriginal && isUnsent) return t('originalUnsent');
  return isKept ? t('kept') : undefined;
}

function sharedWords(entry: FileEntry): string {
  const others = entry.transfer.completeOn - 1;
  if (others > 0) return t('onOtherDevices', { count: others });
  const { bytesSent, bytesPerSecond } = entry.transfer;
  // After a restart no bytes count as sent. The device then knows whether the file was delivered, but not who has it.
  if (bytesSent === 0) return t(entry.transfer.delivery.devices > 0 ? 'sent' : 'ready');
  if (bytesSent >= entry.size && bytesPerSecond === 0) return t('sent');
  return sendingWords(entry);
}

function sendingWords({ size, transfer: { bytesSent, bytesPerSecond } }: FileEntry): string {
  return t(bytesPerSecond > 0 ? 'sending' : 'sendingPaused', {
    part: bytesInWords(Math.min(bytesSent, size)),
    size: bytesInWords(size),
  });
}

/** Returns a text such as "direct from Calm Otter · 0 bytes through the server". A relay counts as the server. */
export function pathWords(
  entry: FileEntry,
  isOwnPool = false,
  thisDeviceId: Id = entry.deviceId,
): string | undefined {
  const { sources, bytesThroughServer, isThroughMember } = entry.transfer;
  if (sources.length === 0) return undefined;
  const isFromOwnDevice = entry.mine && entry.deviceId !== thisDeviceId;
  const way = isOwnPool ? 'own' : entry.mine && !isFromOwnDevice ? 'to' : 'from';
  const names = sources.map((name) =>
    isFromOwnDevice && name === entry.author.name ? t('yourOtherDevice') : name,
  );
  const values = { names: withCommas(names), size: bytesInWords(bytesThroughServer) };
  if (bytesThroughServer > 0) return t(`relayed.${way}`, values);
  return t(isThroughMember ? `through.${way}` : `direct.${way}`, values);
}
