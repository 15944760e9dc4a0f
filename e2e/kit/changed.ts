// Chooses the journeys for `npm run e2e -- --changed`.

const FEATURE = /^clients\/\w+\/(?:src\/features\/([^/]+)\/|messages\/\w+\/([^/]+)\.json$)/;
const JOURNEY = /^e2e\/journeys\/([^/]+)\.ts$/;
const CODE = /\/src\/|^e2e\/kit\/|^clients\/web\/messages\//;

export interface ListedJourney {
  /** That of its file. */
  readonly name: string;
  readonly tags: readonly string[];
}

/** `unmatched` has the changed code that no tag names, and on which any journey may depend. */
export function journeysFor(paths: readonly string[], journeys: readonly ListedJourney[]) {
  const [names, unmatched] = [new Set<string>(), [] as string[]];
  for (const path of paths) {
    const [, folder, texts] = FEATURE.exec(path) ?? [];
    const found = journeys.filter(
      ({ name, tags }) => name === JOURNEY.exec(path)?.[1] || tags.includes(folder ?? texts ?? ''),
    );
    for (const { name } of found) names.add(name);
    if (found.length === 0 && CODE.test(path)) unmatched.push(path);
  }
  return { names: [...names], unmatched };
}
