// Recognises a full disk, and defines the error that reports a full disk to the engine.

import { AgentError } from './agent-errors.ts';

/** The engine recognises a full disk by this error name, which browsers use. */
const QUOTA_ERROR = 'QuotaExceededError';

export class DiskFullError extends AgentError {
  constructor(detail: string, options?: ErrorOptions) {
    super('AGENT_DISK_FULL', detail, options);
    this.name = QUOTA_ERROR;
  }
}

/** Returns true if a system call failed because the disk or the user's quota is full. */
export function isDiskFull(error: unknown): boolean {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  return code === 'ENOSPC' || code === 'EDQUOT';
}
