// What a person can do with a file, by the state of its transfer. The engine checks it again.

import type { FileEntry } from '@rockpool/client-core';

export type NextStep = 'save' | 'open' | 'download' | 'pause' | 'continue' | 'retry';

/** The one action on the card. */
export function nextStep({ transfer, folder }: FileEntry): NextStep {
  if (transfer.state === 'complete') return folder ? 'open' : 'save';
  if (transfer.state === 'failed') return 'retry';
  if (!transfer.onRequest) return 'pause';
  return transfer.isPaused ? 'continue' : 'download';
}

/** The actions in the menu of its message. */
export function fileMenu({ transfer }: FileEntry) {
  const { state, onRequest, bytesHeld, isOriginal, isKept, isUnsent } = transfer;
  const isComplete = state === 'complete';
  return {
    // A download that begins by itself may wait, for example for free space.
    fetch: state === 'waiting' && !onRequest && !transfer.queued,
    cancelDownload: !isComplete && (!onRequest || bytesHeld > 0),
    keep: !isKept && !isOriginal,
    unkeep: isKept === true,
    deleteHere: isComplete && !isOriginal && !isUnsent,
  };
}
