// Records a scan's findings in the ledger, and signs the changes for the other devices.

import { ancestorsOf } from '@rockpool/client-core/folder-paths';
import { DELETED, inBatches, overridingChange } from '@rockpool/client-core/folders';
import { encodeFolderChanges, type FolderChange, isFolderPath } from '@rockpool/protocol/live';
import { sha256 } from './blocks.ts';
import type { Finding, FolderContext } from './folder-context.ts';
import { versionFor } from './folder-index/decide.ts';
import { drawWriter, isWanted } from './folder-settings.ts';
import { followOthers } from './gitignores.ts';
import type { Held } from './ledger-maps.ts';
import { setAsideFound } from './placing.ts';

export async function record(context: FolderContext, findings: readonly Finding[]): Promise<void> {
  const { ledger, tree, clock } = context;
  const { writer } = ledger.generation;
  const author = context.mayWrite() ? { writer, nowMs: Math.floor(clock.nowMs()) } : undefined;
  const changes: FolderChange[] = [];
  const rows: [string, Held | undefined][] = [];
  for (const finding of findings) {
    const { path, found, disk } = finding;
    const known = ledger.held(path);
    if (tree.isIgnored(path, (disk ? found : known)?.kind === 'folder')) continue;
    const isFormer = ledger.former.has(path, found);
    const { vector, is } = versionFor(ledger.index, path, { known, found, isFormer }, author);
    if (is === 'new') changes.push({ ...found, path, vector });
    if (is === 'outdated')
      await followOthers(context, [path], () => setAsideFound(context, finding));
    else rows.push([path, disk && { ...found, ...disk, vector, isUnshared: is === 'unshared' }]);
  }
  const staying = new Set(findings.map(({ found }) => found.data));
  await context.spares.moveToBin(new Set(rows.map(([path]) => path)), staying);
  await context.publish(changes, () => {
    for (const [path, held] of rows) ledger.hold(path, held);
  });
  for (const { path, kind } of changes) if (kind === 'file') await context.spares.add(path);
}

export async function publish(
  context: FolderContext,
  changes: readonly FolderChange[],
  alongside?: () => void,
): Promise<void> {
  const signing = inBatches(changes).map(async (batch) => {
    const folder = { settings: context.settings() };
    return [await context.pool().sign(folder, encodeFolderChanges(batch)), batch] as const;
  });
  const signed = await Promise.all(signing);
  // The batches and the state of the disk enter the ledger without an await between them, so that both are stored in
  // one write.
  const madeMs = Math.floor(context.clock.nowMs());
  for (const [bytes, batch] of signed) {
    context.ledger.owed.add(sha256(bytes));
    context.ledger.addBatch(bytes, batch, { madeMs });
  }
  alongside?.();
  await context.save();
}

/**
 * Moves the files that this device does not fetch along with their renamed directory. `renames` maps each old path to
 * its new path.
 */
export async function followRenames(context: FolderContext, renames: ReadonlyMap<string, string>) {
  if (renames.size === 0 || !context.mayWrite()) return;
  const { ledger, tree } = context;
  const moved = (path: string) => {
    const top = [path, ...ancestorsOf(path)].find((it) => renames.has(it));
    return top === undefined ? path : renames.get(top) + path.slice(top.length);
  };
  const settings = context.settings();
  const { wanted, freed = [] } = settings;
  if ([...wanted, ...freed].some((it) => moved(it) !== it)) {
    await context.change({ wanted: wanted.map(moved), freed: freed.map(moved) });
  }
  const writer = drawWriter();
  const tops = ledger.lacked.files > 0 ? [...renames.keys()] : [];
  const changes = [...new Set(tops.flatMap((top) => [...ledger.index.paths(top)]))].flatMap(
    (path) => {
      const [target, to] = [ledger.index.target(path), moved(path)];
      const isTaken = (ledger.index.target(to)?.kind ?? 'deleted') !== 'deleted';
      if (!target || target.kind === 'deleted' || isTaken || ledger.held(path)) return [];
      // Only files that this device does not fetch are moved. A file that is being fetched may be replaced before it
      // arrives, and then no device would have the content for the new path.
      const isLeftOut = !isWanted(settings, path) || tree.isIgnored(path, target.kind === 'folder');
      if (!isLeftOut || !isFolderPath(to)) return [];
      return [
        overridingChange(ledger.index, path, DELETED, writer),
        overridingChange(ledger.index, to, target, writer),
      ];
    },
  );
  if (changes.length > 0) await context.publish(changes);
}
