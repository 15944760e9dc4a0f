// A green run must mean that every feature works, so no limit on time may push a feature's last journey out of `.ci/run`.
import type { Finding, RepositoryFile, Rule } from './repository.ts';

const FEATURE = /^clients\/\w+\/src\/features\/([^/]+)(?=\/)/;
const CI_FEATURES = /\btags\(\{\s*tier: 'ci',\s*features: \[([^\]]*)\]/g;
/** These have no screen and no command. The tests of the library use them. */
const ONLY_FOR_PROGRAMS = ['late-changes', 'program-topics'];

export const featureJourneys: Rule = {
  name: 'each feature has a journey in CI',
  check(files) {
    const folders = new Map<string, string>();
    for (const { path } of files) {
      const [folder, name] = FEATURE.exec(path) ?? [];
      if (folder && name) folders.set(name, folder);
    }
    const journeys = files
      .filter(({ path }) => path.startsWith('e2e/journeys/'))
      .map(({ path, text }) => ({ path, text: text.replace(/^\s*\/\/.*/gm, '') }));
    const covered = new Set([...ONLY_FOR_PROGRAMS, ...journeys.flatMap(featuresOf)]);
    const findings: Finding[] = [];
    const find = (path: string, what: string, remedy: string) =>
      findings.push({ path, line: 1, what, remedy });
    for (const journey of journeys) {
      if (!journey.text.includes('tags('))
        find(
          journey.path,
          'this journey is in no tier, so it never runs',
          'give it tags({ tier })',
        );
      for (const name of featuresOf(journey).filter((it) => !folders.has(it)))
        find(
          journey.path,
          `there is no feature ${name}`,
          'name a folder in clients/*/src/features',
        );
    }
    for (const [name, folder] of folders) {
      const remedy = `use it in a journey with tags({ tier: 'ci', features: ['${name}'] })`;
      if (!covered.has(name)) find(folder, 'no journey in CI uses this feature', remedy);
    }
    return findings;
  },
};

function featuresOf({ text }: RepositoryFile): string[] {
  return [...text.matchAll(CI_FEATURES)].flatMap(([, names]) => names?.match(/[\w-]+/g) ?? []);
}
