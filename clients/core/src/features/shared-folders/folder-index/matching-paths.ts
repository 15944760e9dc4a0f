// Caches the paths of an index that meet a condition, so that a small change does not need a scan of the whole index.

import type { FolderIndex, Version } from './folder-index.ts';

export class MatchingPaths {
  readonly #index: FolderIndex;
  #paths: readonly string[] = [];
  #revision: number | undefined;

  constructor(index: FolderIndex) {
    this.#index = index;
  }

  /**
   * Returns the versions that meet the condition. Only earlier matches and changed paths are tested again, so call
   * `reset` first if an unchanged path may have begun to match.
   */
  versions(matches: (version: Version) => boolean): readonly Version[] {
    const index = this.#index;
    const touched = this.#revision === undefined ? undefined : index.touchedSince(this.#revision);
    const found: Version[] = [];
    for (const path of touched ? new Set([...this.#paths, ...touched]) : index.paths())
      found.push(...index.versions(path).filter(matches));
    [this.#paths, this.#revision] = [found.map(({ path }) => path), index.revision];
    return found;
  }

  reset(): void {
    this.#revision = undefined;
  }
}
