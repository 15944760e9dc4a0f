// What features may know of the engine, and what the shell of the page may know of features.
import type { RepositoryFile, Rule } from './repository.ts';
import { lineAt, viewsOf } from './source-text.ts';

const CORE_FEATURE = /^clients\/core\/src\/features\/([^/]+)\//;
const SHELL = /^clients\/web\/src\/shell\/.*\.tsx?$/;
const AUGMENTATION = /^declare module '[./]+\/view\/.*?^\}/gms;
const FIELD = /^ {4}(?:readonly )?(\w+)\??:/gm;
/** A name after a dot, or in a pattern that takes an object apart. */
const READ = /(?<!\.)\.(\w+)|[{,]\s*(\w+)(?=\s*[,:=}])/g;

/** The shell itself draws what these are about: albums, avatars, drafts, read marks, and the list of pools. */
const PART_OF_THE_SHELL = ['files', 'profiles', 'own-devices', 'receipts', 'pools', 'pool-list'];

/** Features add fields to the view by module augmentation, so the rules about imports do not see who reads them. */
export const shellFields: Rule = {
  name: 'the shell of the page reads no field of a feature',
  check: (files) => {
    const features = new Map(files.flatMap(addedFields));
    return files
      .filter(({ path }) => SHELL.test(path))
      .flatMap(({ path, text }) => {
        const { code } = viewsOf(text);
        return [...code.matchAll(READ)].flatMap((match) => {
          const field = match[1] ?? match[2] ?? '';
          if (!features.has(field)) return [];
          return {
            path,
            line: lineAt(code, match.index + match[0].length),
            what: `${field} is a field of the feature ${features.get(field)}`,
            remedy: 'use a slot of shell/feature.ts, or a trait of shell/traits.ts',
          };
        });
      });
  },
};

function addedFields({
  path,
  text,
}: RepositoryFile): (readonly [field: string, feature: string])[] {
  const feature = CORE_FEATURE.exec(path)?.[1];
  if (feature === undefined || PART_OF_THE_SHELL.includes(feature)) return [];
  const declared = text.match(AUGMENTATION)?.join('\n') ?? '';
  return [...declared.matchAll(FIELD)].map(([, field = '']) => [field, feature]);
}

const LIFECYCLE = /\/pool-instance\.ts'|\bEngineContext\b/g;

export const narrowPools: Rule = {
  name: 'features cannot open or close a pool',
  check: (files) =>
    files
      .filter(({ path }) => CORE_FEATURE.test(path))
      .flatMap(({ path, text }) =>
        [...text.matchAll(LIFECYCLE)].map((match) => ({
          path,
          line: lineAt(text, match.index),
          what: 'a feature can reach the lifecycle of a pool',
          remedy: 'use OpenPool of pool/open-pool.ts, and FeatureContext of engine/context.ts',
        })),
      ),
};
