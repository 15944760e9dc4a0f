// Defines the results of actions, with messages for people. Error codes come from the protocol's table and from the
// client's own tables.

import { ERRORS, type ErrorCode, type Refusal } from '@rockpool/protocol';
import type { ClientErrorCode, ErrorTable } from './errors.ts';
import { ENGINE_ERRORS } from './errors.ts';
import { joined, type Text, textIn, type Worded, worded } from './text/wording.ts';

/** Says why an action failed, with a code and with texts for the person. */
export interface ActionError extends Worded<'message' | 'remedy'> {
  readonly code: ErrorCode | ClientErrorCode;
  readonly message: string;
  readonly remedy: string;
  /** An action that sends a message sets this flag if sending the same message again cannot succeed. */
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

export type Failure = Extract<ActionResult, { readonly ok: false }>;

/** Returns a function that builds the failure for a code from `table`, from the engine or from the protocol. */
export function failuresOf<Code extends ClientErrorCode>(table: Record<Code, ErrorTable[string]>) {
  return (code: Code | EngineErrorCode): Failure => {
    const words = [table, ENGINE_ERRORS, ERRORS].map((all: ErrorTable) => all[code]).find(Boolean);
    return {
      ok: false,
      error: { code, message: words?.message ?? '', remedy: words?.remedy ?? '' },
    };
  };
}

/** These codes belong to no feature. */
export type EngineErrorCode = ErrorCode | keyof typeof ENGINE_ERRORS;

export const failed = failuresOf(ENGINE_ERRORS);

/** Returns the failure for a node's refusal, or for a request that no node answered. */
export function failureFromRefusal(refusal: Refusal | 'offline'): Failure {
  return failed(refusal === 'offline' ? 'OFFLINE' : refusal.code);
}

/** Joins a failure's message and remedy into one text, for a notice. */
export function failureText({ error }: Failure): Text {
  return joined(textIn(error, 'message'), textIn(error, 'remedy'));
}

/** Returns a copy of the failure in which `texts` replace the default message or remedy of its error code. */
export function reworded(
  { error }: Failure,
  texts: { readonly message?: Text; readonly remedy?: Text },
): Failure {
  const { message = textIn(error, 'message'), remedy = textIn(error, 'remedy') } = texts;
  return { ok: false, error: { ...error, ...worded({ message, remedy }) } };
}
