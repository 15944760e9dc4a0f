import { join } from 'node:path';

/** The program of an agent that the bench controls. */
export const AGENT_MAIN = join(import.meta.dirname, 'agent-main.ts');
export const PASSPHRASE = 'a passphrase for the bench';
