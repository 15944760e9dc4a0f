// The name or the folder of a test file decides its stage. docs/internals/testing.md says what belongs in each.

export const STAGES = ['quick', 'programs', 'system', 'long', 'nightly'] as const;
type Stage = (typeof STAGES)[number];

export function stageOf(file: string): Stage {
  const named = STAGES.find((stage) => file.endsWith(`.${stage}.test.ts`));
  if (named !== undefined) return named;
  if (file.startsWith('bench/')) return 'nightly';
  if (file.startsWith('e2e/')) return 'system';
  return file.includes('/integration/') ? 'programs' : 'quick';
}

/** These long files run over fakes in virtual time, so they never wait, and no delay can fail them. */
export function onlyComputes(file: string): boolean {
  return stageOf(file) === 'long' && /^(clients\/core\/test|cluster\/test\/sim)\//.test(file);
}

/** A process that runs many files loads and compiles the product only once. */
export function sharesProcess(file: string): boolean {
  // These replace functions of Node with those of other systems.
  if (file.startsWith('system/')) return false;
  const stage = stageOf(file);
  // Agents load native libraries, which cannot be set back.
  if (stage === 'programs' || (stage === 'quick' && file.includes('/integration/')))
    return !file.startsWith('clients/desktop/');
  return stage === 'quick';
}
