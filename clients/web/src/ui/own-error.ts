import type { ActionError } from '@rockpool/client-core';
import type { Texts } from '../platform/language/texts.ts';

/**
 * An error that the web client words itself, with the messages `NAME.message` and `NAME.remedy`. They are read when it
 * is shown, so it may be a constant.
 */
export function ownError<Name extends string>(
  t: Texts<NoInfer<`${Name}.message` | `${Name}.remedy`>>,
  name: Name,
  code: ActionError['code'] = 'DEVICE_FAILED',
): ActionError {
  return {
    code,
    get message() {
      return t(`${name}.message`);
    },
    get remedy() {
      return t(`${name}.remedy`);
    },
  };
}
