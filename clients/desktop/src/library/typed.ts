import { AgentError } from '../platform/agent-errors.ts';
import type { Choice } from './api.ts';

/** A choice as a person would type it. */
export function typed(choice: Choice): string {
  const text = typeof choice === 'string' ? choice : choice?.id;
  if (typeof text !== 'string') throw new AgentError('ARGUMENT_WRONG', 'A name or id is missing.');
  return text;
}
