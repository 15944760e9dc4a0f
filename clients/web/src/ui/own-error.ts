// Creates the errors whose texts come from the web client rather than from the engine.

import type { ActionError, ActionResult } from '@rockpool/client-core';
import type { Texts } from '../platform/language/texts.ts';
import { log } from '../platform/log.ts';
import { t } from './texts.ts';

const explained = new WeakSet<object>();

/**
 * Creates an error from the texts `NAME.message` and `NAME.remedy`. The texts are looked up only when the error is
 * shown, so the error can be a module-level constant.
 */
export function pageError<Name extends string>(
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

/** This error is shown for an unexpected exception. */
export const DEVICE_FAILURE = pageError(t, 'unexpected');

/** Logs an exception and returns a failed result to show to the person. Pass this function to `catch`. */
export function failedUnexpectedly(cause: unknown): ActionResult<never> {
  log.error('An action has thrown.', cause);
  return { ok: false, error: DEVICE_FAILURE };
}

/** Returns true if the error's text says nothing about the cause, so that only the log can explain it. */
export function isUnexplained(error: object): boolean {
  const hasNoCause = 'code' in error && error.code === 'DEVICE_FAILED';
  return error === DEVICE_FAILURE || (hasNoCause && !explained.has(error));
}
