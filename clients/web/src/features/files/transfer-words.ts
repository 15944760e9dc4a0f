// Describes a file's transfer for its card and the list of transfers.

import type { FileEntry } from '@rockpool/client-core';
import { bytesInWords, countInWords, secondsInWords } from '../../ui/words.ts';

export function transferWords(entry: FileEntry): string {
  const { transfer } = entry;
  switch (transfer.state) {
    case 'waiting':
      if (transfer.queued) return 'Waiting for other downloads';
      return transfer.onRequest
        ? 'Arrives once you press Fetch and a device with the file is online'
        : 'Arrives as soon as a device with this file is online';
    case 'receiving': {
      const parts = [`${bytesInWords(transfer.bytesHeld)} of ${bytesInWords(entry.size)}`];
      if (transfer.bytesPerSecond > 0) parts.push(`${bytesInWords(transfer.bytesPerSecond)}/s`);
      if (transfer.secondsLeft !== undefined) parts.push(secondsInWords(transfer.secondsLeft));
      return parts.join(' · ');
    }
    case 'failed':
      return transfer.failure === 'STORE_FULL'
        ? 'Stopped: this device is full. Free some space, then press Fetch.'
        : 'Stopped. Press Fetch to try again.';
    case 'complete':
      return entry.mine ? sharedWords(entry) : 'Complete, and checked block by block';
  }
}

function sharedWords(entry: FileEntry): string {
  const others = entry.transfer.completeOn - 1;
  if (others > 0) return `On ${countInWords(others, 'other device', 'other devices')}`;
  const { bytesSent, bytesPerSecond } = entry.transfer;
  if (bytesSent === 0) return 'On this device, ready for other devices';
  if (bytesSent >= entry.size && bytesPerSecond === 0) return 'Sent';
  const sent = `${bytesInWords(Math.min(bytesSent, entry.size))} of ${bytesInWords(entry.size)}`;
  return bytesPerSecond > 0
    ? `Sending · ${sent}`
    : `${sent} sent; continues when another device is online`;
}

/** For example "direct from Calm Otter · 0 bytes through the server". A relay counts as the server. */
export function pathWords(entry: FileEntry, isOwnPool = false): string | undefined {
  const { sources, bytesThroughServer } = entry.transfer;
  if (sources.length === 0) return undefined;
  const people = isOwnPool
    ? 'between your devices'
    : `${entry.mine ? 'to' : 'from'} ${sources.join(', ')}`;
  return bytesThroughServer === 0
    ? `direct ${people} · 0 bytes through the server`
    : `${people} · ${bytesInWords(bytesThroughServer)} through the server`;
}
