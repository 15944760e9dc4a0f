// Asks the operator to confirm a command at the terminal.

import { type Consent, confirm, type Terminal } from '@rockpool/cli';
import { operatorMessage } from './operator-errors.ts';

/** Resolves to true if the operator agrees. If there is no terminal to ask on, prints CLI_CANNOT_ASK and resolves to false. */
export async function askOperator(terminal: Terminal, question: string, consent: Consent) {
  const answer = await confirm(terminal, question, consent);
  if (answer === 'cannotAsk') {
    const words = `The command has a question, but no terminal to ask it. ${question} To answer yes, run it again with --yes.`;
    terminal.error(operatorMessage('CLI_CANNOT_ASK', words));
  }
  return answer === 'yes';
}
