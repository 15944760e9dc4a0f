import type { ActionError, ActionResult } from '@rockpool/client-core';
import type { Texts } from '../platform/language/texts.ts';
import { log } from '../platform/log.ts';
import { t } from './texts.ts';

const explained = new WeakSet<object>();

/**
 * An error that the web client words itself, with the messages `NAME.message` and `NAME.remedy`. They are read when it
 * is shown, so it may be a constant.
 */
export function ownError<Name extends string>(
  textOf: Texts<NoInfer<`${Name}.message` | `${Name}.remedy`>>,
  name: Name,
  code: ActionError['code'] = 'DEVICE_FAILED',
): ActionError {
  const error: ActionError = {
    code,
    get message() {
      return textOf(`${name}.message`);
    },
    get remedy() {
      return textOf(`${name}.remedy`);
    },
  };
  explained.add(error);
  return error;
}

/** Shown for an exception that nobody has expected. */
export const DEVICE_FAILURE = ownError(t, 'unexpected');

/** For `catch`: logs the exception, and gives the result that tells the person. */
export function failedUnexpectedly(cause: unknown): ActionResult<never> {
  log.error('An action has thrown.', cause);
  return { ok: false, error: DEVICE_FAILURE };
}

/** Whether the words of an error say nothing about its cause, so that only the log does. */
export function isUnexplained(error: object): boolean {
  const hasNoCause = 'code' in error && error.code === 'DEVICE_FAILED';
  return error === DEVICE_FAILURE || (hasNoCause && !explained.has(error));
}
