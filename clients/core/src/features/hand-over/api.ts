// Declares the action that sends a text or a file link to a browser without an account, paired by a six-digit code.

import type { ActionResult } from '../../base/result.ts';
import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';

/** For the kind `link`, the value is the fragment of a file link, without its `#`. */
export interface Handed {
  readonly kind: 'text' | 'link';
  readonly value: string;
}

export interface HandOverEvents {
  /** Asks the person whether the other screen shows the same check number. */
  confirm(check: string): boolean | Promise<boolean>;
}

export interface HandOver {
  readonly code: string;
  /** Resolves when the other page has received the content, or with the reason why it has not. */
  done(): Promise<ActionResult>;
  cancel(): void;
}

const ERRORS = {
  NEARBY_CODE_UNKNOWN: {
    message: 'Nobody waits under this code.',
    remedy: 'Check the digits. A code works once, for two minutes.',
  },
  NEARBY_SAID_NO: {
    message: 'One of you has said no, so nothing was handed over.',
    remedy:
      'If the check numbers differed, somebody else has used the code. Begin again with a new one.',
  },
  NEARBY_LEFT: {
    message: 'The other side has left before it was handed over.',
    remedy: 'Begin again with a new code.',
  },
  NEARBY_TIME_OVER: {
    message: 'Two minutes have passed without an answer.',
    remedy: 'Begin again with a new code.',
  },
  NEARBY_RUNNING: {
    message: 'This device is already handing something over, or adding a device.',
    remedy: 'Finish that first; it may be in another tab.',
  },
  NEARBY_TEXT_SIZE: {
    message: 'This text is empty or too long to hand over.',
    remedy: 'Hand a long text over as a file.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly handOver: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const handOver = {
  name: 'hand-over',
  errors: ERRORS,
  actions: {
    /** Starts a hand-over. The other page must call `takeOver` with the code within two minutes. */
    handOver: onDevice<(handed: Handed, events: HandOverEvents) => AsyncActionResult<HandOver>>(),
  },
} as const;
