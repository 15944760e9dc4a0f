// Builds a window's lists of the current files, conflicts and problems of a shared folder.

import {
  childrenIn,
  findFileByLink,
  inListOrder,
  linkOf,
  matchesIn,
  namesOfConflict,
  type Version,
  versionsIn,
} from '@rockpool/client-core/folders';
import type { FolderFile, FolderLists } from '@rockpool/client-core/window';
import type { Folder } from '../folder.ts';
import { conflictsOf, problemsOf, unsharedOf } from '../folder-facts.ts';
import { isGitignore } from '../folder-index/git-rules.ts';
import { isWanted } from '../folder-settings.ts';
import { type Lister, matcher, pageOf } from './page.ts';
import { authorsIn } from './past-lists.ts';

function fileAt({ context }: Folder, path: string): FolderFile {
  const { size = 0, modifiedMs = 0 } = context.ledger.held(path) ?? {};
  return { path, size, modifiedMs };
}

function kindOf({ context }: Folder, path: string) {
  const kind = context.ledger.held(path)?.kind;
  return kind === 'folder' || kind === 'link' ? kind : ('file' as const);
}

export const filesIn: Lister<FolderLists['folderFiles']> = ({ folder }, listing) => {
  const { ledger } = folder.context;
  const { path: directory = '', words, link } = listing;
  if (link !== undefined)
    return pageOf([findFileByLink(ledger.index, link) ?? []].flat(), listing, ({ path }) => ({
      ...fileAt(folder, path),
      kind: kindOf(folder, path),
    }));
  const paths = words
    ? Array.from(ledger.allHeld(), ([path]) => path).filter(matcher(listing))
    : ledger.childrenOf(directory);
  const here = paths.map((path) => ({ ...fileAt(folder, path), kind: kindOf(folder, path) }));
  const inIndex = () =>
    words ? matchesIn(ledger.index, words) : childrenIn(ledger.index, directory);
  const elsewhere = (ledger.lacked.files === 0 ? [] : inIndex())
    .filter(({ path }) => ledger.held(path) === undefined)
    .map(({ path, kind, size, modifiedMs }) => ({
      path,
      kind,
      size,
      modifiedMs,
      isElsewhere: true as const,
    }));
  return pageOf(inListOrder([...here, ...elsewhere]), listing, (row) => {
    const [version] = row.kind === 'folder' ? [] : ledger.index.versions(row.path);
    return { ...row, ...(version && { link: linkOf(version) }) };
  });
};

/** Counts the files at and below `top` that are on this disk, and the files that this device does not fetch. */
export function spaceOf({ context: { ledger, tree, gitignores }, settings }: Folder, top: string) {
  const sizeOf = (files: readonly { readonly size: number }[]) => ({
    files: files.length,
    bytes: files.reduce((sum, { size }) => sum + size, 0),
  });
  const freeable = [top, ...ledger.below(top)].filter((path) => !(gitignores && isGitignore(path)));
  const held = freeable.flatMap((path) => ledger.held(path) ?? []);
  const isLeftOut = ({ path, kind }: Version) =>
    kind === 'file' &&
    !ledger.held(path) &&
    !isWanted(settings, path) &&
    !tree.isIgnored(path, false);
  const versions = ledger.lacked.files === 0 ? [] : [...versionsIn(ledger.index, top)];
  return {
    here: sizeOf(held.filter(({ kind }) => kind === 'file')),
    leftOut: sizeOf(versions.filter(isLeftOut)),
  };
}

export const conflictsIn: Lister<FolderLists['folderConflicts']> = async (task, listing) => {
  const [{ folder }, authorOf] = [task, await authorsIn(task)];
  return pageOf(conflictsOf(folder), listing, ({ path }) => {
    const { original } = namesOfConflict(path);
    // The author is looked up under the original's name, because both versions were written under that name.
    const versionAt = (at: string) => {
      const by = authorOf(original, folder.context.ledger.held(at)?.data);
      return { ...fileAt(folder, at), ...(by && { by }) };
    };
    const hasOriginal = folder.context.ledger.held(original)?.kind === 'file';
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
