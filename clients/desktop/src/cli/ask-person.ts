import type { Terminal } from '@rockpool/cli';
import { InputLines } from './input-lines.ts';

const inputs = new WeakMap<Terminal, InputLines>();

/** Whether a person sits at the terminal. A script gets no question, because it could wait for ever. */
export function canAsk({ askSecret }: Terminal): boolean {
  return askSecret !== undefined;
}

/** Anything but yes is no. */
export async function askPerson(terminal: Terminal, question: string, signal: AbortSignal) {
  terminal.error(`${question} [y/N]`);
  const input = inputs.get(terminal) ?? new InputLines(terminal.input);
  inputs.set(terminal, input);
  return /^y(es)?$/i.test((await input.next(signal)) ?? '');
}
