// Decides how the engine logs its failures, and what the person is told about them.

import { CodeNotLoaded } from '../base/load-once.ts';
import { Log, type LogPort } from '../base/log.ts';
import type { Platform } from '../base/ports.ts';
import { failed } from '../base/result.ts';
import { isStorageFailure, withFailureLogging } from '../base/store/watched.ts';
import { textIn } from '../base/text/wording.ts';
import { say } from './texts.ts';

const STORE_BLOCKED = {
  reason: say('storeBlocked.reason'),
  remedy: say('storeBlocked.remedy'),
};
export const STORE_NEWER = {
  reason: say('storeNewer'),
  remedy: textIn(failed('UPDATE_NEEDED').error, 'remedy'),
};

/** Returns the platform with the given log, which also gets the failures of the platform's storage. */
export function withLog(platform: Platform, write: LogPort['write']): Platform {
  const log = { write };
  return {
    ...platform,
    log,
    store: withFailureLogging(platform.store, new Log(log, 'store')),
    blobs: withFailureLogging(platform.blobs, new Log(log, 'blobs')),
    keys: withFailureLogging(platform.keys, new Log(log, 'keys')),
  };
}

/** Returns the texts that tell the person about an exception. */
export function reasonOf(cause: unknown): typeof STORE_BLOCKED {
  if (isStorageFailure(cause)) return STORE_BLOCKED;
  const { error } = failed(cause instanceof CodeNotLoaded ? 'CODE_NOT_LOADED' : 'DEVICE_FAILED');
  return { reason: textIn(error, 'message'), remedy: textIn(error, 'remedy') };
}
