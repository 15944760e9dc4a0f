// Results of actions, with messages for people. Error codes come from the protocol's table and from the
// client's own.

import { ERRORS, type ErrorCode, type Refusal } from '@rockpool/protocol';
import { CLIENT_ERRORS, type ClientErrorCode } from './errors.ts';

/** Why an action failed: a code, and texts for the person. */
export interface ActionError {
  readonly code: ErrorCode | ClientErrorCode;
  readonly message: string;
  readonly remedy: string;
  /** Set by actions that send a message, if sending the same again cannot succeed. */
  readonly isFinal?: true;
}

export type ActionResult<T = undefined> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly error: ActionError };

export function succeeded(): ActionResult;
export function succeeded<T>(value: T): ActionResult<T>;
export function succeeded(value?: unknown): ActionResult<unknown> {
  return { ok: true, value };
}

export function failed(code: ActionError['code']): {
  readonly ok: false;
  readonly error: ActionError;
} {
  const words =
    code in CLIENT_ERRORS ? CLIENT_ERRORS[code as ClientErrorCode] : ERRORS[code as ErrorCode];
  return { ok: false, error: { code, message: words.message, remedy: words.remedy } };
}

/** For a refusal by a node, or for a request that no node answered. */
export function failedBy(refusal: Refusal | 'offline'): ReturnType<typeof failed> {
  return failed(refusal === 'offline' ? 'OFFLINE' : refusal.code);
}
