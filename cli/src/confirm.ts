// Decides for all commands whether something that needs the person's consent goes ahead.

import type { Terminal } from './command.ts';
import { InputLines } from './input-lines.ts';

export interface Consent {
  /** The command has `--yes`. */
  readonly yes?: boolean | undefined;
  /** An abort counts as no. */
  readonly signal?: AbortSignal;
  /** What the person must type instead of "yes". */
  readonly words?: string;
}

/** One read can bring the answers to several questions. */
const inputs = new WeakMap<Terminal, InputLines>();

/** Anything but yes is no. Without a terminal nothing is read, because a script could wait for ever; the command must then fail. */
export async function confirm(
  terminal: Terminal,
  question: string,
  { yes, words, signal = new AbortController().signal }: Consent,
): Promise<'yes' | 'no' | 'cannotAsk'> {
  if (yes) return 'yes';
  if (terminal.askSecret === undefined) return 'cannotAsk';
  terminal.error(`${question} ${words === undefined ? '[y/N]' : `Type "${words}" to continue:`}`);
  const input = inputs.get(terminal) ?? new InputLines(terminal.input);
  inputs.set(terminal, input);
  const answer = (await input.next(signal)) ?? '';
  return (words === undefined ? /^y(es)?$/i.test(answer) : answer === words) ? 'yes' : 'no';
}
