import { APP_ERRORS, type AppErrorCode } from '@rockpool/protocol/app';

export class RoomError extends Error {
  override readonly name = 'RoomError';
  readonly code: AppErrorCode;

  constructor(code: AppErrorCode, detail?: string, cause?: unknown) {
    const { message, remedy } = APP_ERRORS[code];
    super(`${code}${detail ? ` (${detail})` : ''}: ${message} ${remedy}`, cause ? { cause } : {});
    this.code = code;
  }
}

/** Whether only a new pass helps. */
export function needsNewPass(error: unknown): boolean {
  return error instanceof RoomError && /^APP_(PASS_|CHAIN)/.test(error.code);
}

/** Reports a fault of a listener, or of this module, as uncaught, without disturbing the caller. */
export function throwLater(error: unknown): void {
  queueMicrotask(() => {
    throw error;
  });
}
