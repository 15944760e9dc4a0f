// The lists about a shared folder as it is now.

import type { FolderFile, FolderLists } from '@rockpool/client-core/window';
import type { Folder } from '../folder.ts';
import { conflictsOf, problemsOf, unsharedOf } from '../folder-facts.ts';
import { namesOfConflict } from '../folder-index/paths.ts';
import { type Lister, matcher, pageOf } from './page.ts';
import { authorsIn } from './past-lists.ts';

function fileAt({ parts }: Folder, path: string): FolderFile {
  const { size = 0, modifiedMs = 0 } = parts.ledger.held(path) ?? {};
  return { path, size, modifiedMs };
}

export const filesIn: Lister<FolderLists['folderFiles']> = ({ folder }, listing) => {
  const { ledger } = folder.parts;
  const kindOf = (path: string) => ledger.held(path)?.kind ?? 'file';
  const paths = listing.words
    ? [...ledger.allHeld().keys()].filter(matcher(listing))
    : ledger.childrenOf(listing.path ?? '');
  // Directories come first. A collator would need seconds for a large directory.
  const keyed = paths.map((path) => {
    return { path, key: `${kindOf(path) === 'folder' ? 0 : 1}${path.toLowerCase()}` };
  });
  keyed.sort((a, b) => (a.key < b.key ? -1 : 1));
  return pageOf(keyed, listing, ({ path }) => ({ ...fileAt(folder, path), kind: kindOf(path) }));
};

export const conflictsIn: Lister<FolderLists['folderConflicts']> = async (task, listing) => {
  const [{ folder }, authorOf] = [task, await authorsIn(task)];
  return pageOf(conflictsOf(folder), listing, ({ path }) => {
    const { original } = namesOfConflict(path);
    // Both versions were written under the original's name.
    const versionAt = (at: string) => {
      const by = authorOf(original, folder.parts.ledger.held(at)?.data);
      return { ...fileAt(folder, at), ...(by && { by }) };
    };
    const hasOriginal = folder.parts.ledger.held(original)?.kind === 'file';
    return {
      copy: versionAt(path),
      ...(hasOriginal && { original: versionAt(original) }),
    };
  });
};

export const problemsIn: Lister<FolderLists['folderProblems']> = ({ folder }, listing) => {
  const unshared = unsharedOf(folder).map(({ path }) => ({ path, reason: 'unshared' }));
  const all = [...problemsOf(folder), ...unshared];
  return pageOf(all, listing, ({ path, reason }) => ({ path, reason }));
};
