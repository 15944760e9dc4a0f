// Defines the result type of decoding and validation. Bad input is expected, so a refusal is a value and not an
// exception.

import type { ErrorCode } from '../errors.ts';

export interface Refusal {
  readonly ok: false;
  readonly code: ErrorCode;
  /** Says which field or rule failed, for developers and logs. The text contains no secrets. */
  readonly detail: string;
  /** The input looks like data from a newer version, so the remedy is an update. */
  readonly isNewer?: true;
}

export type Result<T> = { readonly ok: true; readonly value: T } | Refusal;

export function accept<T>(value: T): Result<T> {
  return { ok: true, value };
}

export function refuse(code: ErrorCode, detail: string): Refusal {
  return { ok: false, code, detail };
}
