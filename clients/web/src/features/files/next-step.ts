// Decides what a person can do with a file, from the state of its transfer. The engine checks each action again.

import type { FileEntry } from '@rockpool/client-core';

export type NextStep = 'save' | 'open' | 'download' | 'pause' | 'continue' | 'retry';

/** Returns the single action that the file's card offers. */
export function nextStep({ transfer, folder }: FileEntry): NextStep {
  if (transfer.state === 'complete') return folder ? 'open' : 'save';
  if (transfer.state === 'failed') return 'retry';
  if (!transfer.onRequest) return 'pause';
  return transfer.isPaused ? 'continue' : 'download';
}

/** Returns which actions the menu of the file's message offers. */
export function fileMenu({ transfer }: FileEntry) {
  const { state, onRequest, bytesHeld, isOriginal, isKept, isUnsent } = transfer;
  const isComplete = state === 'complete';
  return {
    // `fetch` starts an automatic download that is still waiting, for example for free space.
    fetch: state === 'waiting' && !onRequest && !transfer.queued,
    cancelDownload: !isComplete && (!onRequest || bytesHeld > 0),
    keep: !isKept && !isOriginal,
    unkeep: isKept === true,
    deleteHere: isComplete && !isOriginal && !isUnsent,
  };
}
