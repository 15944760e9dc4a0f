// The system's share sheet, which passes things on to other apps.

import { log } from '../platform/log.ts';

export function canShare(data: ShareData): boolean {
  return navigator.canShare?.(data) === true;
}

/** Browsers refuse some kinds of files, too many, and a tap that is some seconds old. */
export async function share(data: ShareData): Promise<'shared' | 'closed' | 'failed'> {
  try {
    await navigator.share(data);
    return 'shared';
  } catch (cause) {
    // WebKit has the same name for files that it could not read (ShareDataReader.cpp), and Chromium for its internal errors.
    const isAbort = cause instanceof DOMException && cause.name === 'AbortError';
    if (isAbort && !/error|fail/i.test(cause.message)) return 'closed';
    log.warn('The share sheet did not open.', cause);
    return 'failed';
  }
}
