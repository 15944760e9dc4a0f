// Wraps the system's share sheet, which passes content to other apps.

import { log } from '../platform/log.ts';

export function canShare(data: ShareData): boolean {
  return navigator.canShare?.(data) === true;
}

/**
 * Sharing can fail, because browsers refuse some file types, too many files, and a call that comes several seconds
 * after the tap.
 */
export async function share(data: ShareData): Promise<'shared' | 'closed' | 'failed'> {
  try {
    await navigator.share(data);
    return 'shared';
  } catch (cause) {
    // An AbortError does not always mean that the person closed the sheet. WebKit also uses it for files that it could
    // not read (ShareDataReader.cpp), and Chromium for internal errors.
    const isAbort = cause instanceof DOMException && cause.name === 'AbortError';
    if (isAbort && !/error|fail/i.test(cause.message)) return 'closed';
    log.warn('The share sheet did not open.', cause);
    return 'failed';
  }
}
