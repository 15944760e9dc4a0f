// Defines the interface of command handlers. Handlers are pure: the outcome depends only on rows, command and context.

import type { ErrorCode, Head, Refusal, Result } from '@rockpool/protocol';
import type { Command } from './commands.ts';
import type { ApplyContext, Bytes, Row, VerifyChecks } from './ports.ts';
import type { Reply } from './replies.ts';

export interface Outcome {
  readonly reply: Reply;
  readonly writes: readonly Row[];
  readonly events: readonly Bytes[];
}

export type Rows = (key: Bytes) => Bytes | undefined;

export interface HandlerContext extends ApplyContext {
  readonly verify: VerifyChecks;
}

export interface Handler<C extends Command> {
  /** Returns the slot that the command belongs to, or undefined if any slot of any shard is valid. */
  slotOf(command: C): Result<number> | undefined;
  /** Returns the keys that `apply` may read. The method is called only if the command is at the right slot. */
  reads(command: C): readonly Bytes[];
  apply(rows: Rows, command: C, context: HandlerContext): Outcome;
}

/** Returns the outcome of a command that has succeeded, possibly earlier, and has nothing to write. */
export function done(head?: Head, time?: number): Outcome {
  const at = head === undefined || time === undefined ? {} : { head, time };
  return { reply: { ok: true, ...at }, writes: [], events: [] };
}

/** Returns the outcome of a refused command, which changes nothing. `head` is the chain's current head. */
export function refused(refusal: Omit<Refusal, 'ok'>, head?: Head): Outcome {
  const { code, detail } = refusal;
  const reply = { ok: false, code, detail, ...(head === undefined ? {} : { head }) } as const;
  return { reply, writes: [], events: [] };
}

export function refusedAs(code: ErrorCode, detail: string, head?: Head): Outcome {
  return refused({ code, detail }, head);
}
