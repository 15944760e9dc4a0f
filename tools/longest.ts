// What takes longest starts first, so that no core is idle at the end of a run. Both lists are in the order of the times that
// `.ci/run` prints. They decide only the order: what they leave out runs afterwards.

/** Files of e2e/journeys. */
export const LONGEST_JOURNEYS = [
  'released-data',
  'power-cuts',
  'mailbox',
  'locked-phones',
  'window',
  'notifications',
  'first-start',
  'firefox',
];

export const LONGEST_TESTS: readonly string[] = [
  'clients/core/test/simulations/month.long.test.ts',
  'clients/desktop/test/released-manuals.programs.test.ts',
  'clients/desktop/test/shared-folders-random.long.test.ts',
  'cluster/test/black-box.long.test.ts',
  'clients/core/test/features/chats.test.ts',
  'clients/core/test/features/welcome.test.ts',
];
