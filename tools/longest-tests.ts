/** The slowest test files. They start first: if one started last, the other cores would be idle while it runs. */
export const LONGEST_TESTS: readonly string[] = [
  'clients/desktop/test/commands.test.ts',
  'server/test/integration/changing-nodes.long.test.ts',
  'e2e/test/ports.test.ts',
  'e2e/test/composer.test.ts',
  'e2e/test/first-load.test.ts',
];
