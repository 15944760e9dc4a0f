import { MAILBOX_MUTANTS } from './mailbox.ts';
import { MAILBOX_SERVER_MUTANTS } from './mailbox-server.ts';
import type { Mutant } from './mutant.ts';
import { REMOVAL_MUTANTS } from './removal.ts';
import { REPLICATION_MUTANTS } from './replication.ts';
import { WELCOME_MUTANTS } from './welcome.ts';

export const MUTANTS: readonly Mutant[] = [
  ...MAILBOX_MUTANTS,
  ...MAILBOX_SERVER_MUTANTS,
  ...REMOVAL_MUTANTS,
  ...REPLICATION_MUTANTS,
  ...WELCOME_MUTANTS,
];
