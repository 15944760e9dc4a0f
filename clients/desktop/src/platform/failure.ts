// Represents the expected failures of the agent, a command or the engine, with the texts that the user reads.

import type { ActionError } from '@rockpool/client-core';
import { AGENT_ERRORS, AgentError, withDetail } from './agent-errors.ts';

export interface Failure {
  readonly code: string;
  readonly message: string;
  readonly remedy: string;
}

/** Wraps a failure that the engine returned, or that the agent sent to a command. */
export class ReportedError extends Error {
  readonly failure: Failure;

  constructor({ code, message, remedy }: Failure | ActionError) {
    super(`${code}: ${message} ${remedy}`);
    this.name = 'ReportedError';
    this.failure = { code, message, remedy };
  }
}

export function agentFailure({ code, detail }: AgentError): Failure {
  const { message, remedy } = AGENT_ERRORS[code];
  return { code, message: withDetail(message, detail), remedy };
}

/** Returns undefined for an unexpected error. */
export function failureOf(error: unknown): Failure | undefined {
  if (error instanceof AgentError) return agentFailure(error);
  return error instanceof ReportedError ? error.failure : undefined;
}
