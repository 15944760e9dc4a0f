// Gathers the lists of mutants.

import { MUTANTS as MONTH } from '../../clients/core/testing/month/mutants/all-mutants.ts';
import { MUTANTS as CLUSTER } from '../../cluster/testing/mutants/all-mutants.ts';
import { MAILBOX_MUTANTS } from './mailbox.ts';
import { MAILBOX_SERVER_MUTANTS } from './mailbox-server.ts';
import { REMOVAL_MUTANTS } from './removal.ts';
import { REPLICATION_MUTANTS } from './replication.ts';
import { WELCOME_MUTANTS } from './welcome.ts';

export { CLUSTER, MONTH };

/** Each of these mutants takes out one condition about keys, authority or replication. */
export const CONDITIONS = [
  ...MAILBOX_MUTANTS,
  ...MAILBOX_SERVER_MUTANTS,
  ...REMOVAL_MUTANTS,
  ...REPLICATION_MUTANTS,
  ...WELCOME_MUTANTS,
];

export const CLUSTER_TESTED = CLUSTER.flatMap(({ test, ...it }) => (test ? { ...it, test } : []));

export const MUTANTS = [...CLUSTER, ...CONDITIONS, ...MONTH];
