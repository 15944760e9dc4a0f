// Asks the person at the terminal a yes-or-no question.

import { type Consent, confirm, type Terminal } from '@rockpool/cli';
import { AgentError } from '../platform/agent-errors.ts';
import { plainLine } from '../platform/plain-text.ts';

/** Resolves to whether the person agrees. Throws CANNOT_ASK. */
export async function askPerson(terminal: Terminal, question: string, consent: Consent) {
  const answer = await confirm(terminal, plainLine(question), consent);
  if (answer === 'cannotAsk') throw new AgentError('CANNOT_ASK', question);
  return answer === 'yes';
}
