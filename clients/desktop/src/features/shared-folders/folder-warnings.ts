// Builds the agent's warnings about shared folders. A warning is printed whenever its text changes, so no warning
// contains a count or a path.

import { type ClientView, countInWords, type PoolView } from '@rockpool/client-core';
import { shortId } from '../../agent/choose.ts';
import { allPools } from '../../agent/pool-facts.ts';
import type { PoolWarning } from '../../agent/pool-warnings.ts';
import { warningAbout } from '../../agent/pool-warnings.ts';
import { backupChoiceOf } from './backup-facts.ts';
import type { Folder } from './folder.ts';
import {
  backupQuestion,
  NEEDS_WRITER,
  obstacleInWords,
  PAUSE_ADVICE,
  PROBLEM_ADVICE,
  reasonInWords,
} from './folder-advice.ts';
import { offeredRow, poolWith, standingOf } from './folder-facts.ts';
import type { SharedFolders } from './shared-folders.ts';

export function folderWarnings(folders: SharedFolders, folder: Folder): readonly string[] {
  const { settings, failure = '', upkeep, context } = folder;
  const [id, subject] = [shortId(settings.id), `The shared folder ${settings.definition.name}`];
  const { state, unsent } = standingOf(folders, folder);
  const pause = state === 'failed' ? reasonInWords(failure) : PAUSE_ADVICE[state]?.(id);
  if (pause !== undefined) return [`${subject} is paused. ${pause}`];
  const more = `\`rockpool folders status ${id}\` says more.`;
  const problems = [...upkeep.lasting].map((reason) => {
    const advice = PROBLEM_ADVICE[reason]?.(id) ?? more;
    return `${subject} has a file that is not in step: ${reasonInWords(reason)}. ${advice}`;
  });
  const others = [
    backupChoiceOf(folders, folder) === 'asked' &&
      `${subject} is only on its computers. ${backupQuestion(id)}`,
    unsent?.reason === 'noRoom' &&
      `${subject} has changes that are not ${unsent.isForBackup ? 'backed up' : 'sent'}. ${obstacleInWords(unsent)}`,
    folders.followings(folder).some((it) => it.hasLongRefused) &&
      `${subject} is incomplete. ${NEEDS_WRITER}`,
    context.ledger.counts.conflicts > 0 && `${subject} has conflict copies. ${more}`,
    (context.gitignores?.loosened.length ?? 0) > 0 &&
      `${subject} keeps its former .gitignore rules here, because another device has loosened them. ${more}`,
    upkeep.hasOtherTool &&
      `${subject} is also synced by another program, which can cause conflicts. Stop that, or let it ignore .rockpool.`,
    (settings.binLoss?.files ?? 0) > 0 &&
      `${subject} has lost files from its bin before their 30 days, for lack of room. ${more}`,
  ];
  return [...problems, ...others.filter((it) => it !== false)];
}

/** Returns the warning for a folder that still has unsent changes when the agent stops. */
export function unsentAtStopWarning(
  view: ClientView,
  folders: SharedFolders,
  folder: Folder,
): PoolWarning {
  const { name, pool } = offeredRow(view, { ...folder.settings, devices: [] });
  const { unsent } = standingOf(folders, folder);
  const count = unsent && countInWords(unsent.changes, 'change', 'changes');
  const has = unsent ? `has ${count}` : 'may have changes';
  const why = unsent?.reason ? ` ${obstacleInWords(unsent)}` : '';
  const message = `The shared folder ${name} ${has} that this device can send only when its agent runs again.${why}`;
  return { pool, message, needsUpdate: false };
}

/** Returns the warnings for all shared folders, including folders and changes that only a newer release can read. */
export function allFolderWarnings(
  view: ClientView,
  folders: SharedFolders,
): readonly PoolWarning[] {
  const ofNewer = allPools(view).flatMap((pool) =>
    newerFolders(pool, folders).map((message) => warningAbout(view, pool, message, true)),
  );
  return [...ofNewer, ...ofFolders(view, folders)];
}

function ofFolders(view: ClientView, folders: SharedFolders): readonly PoolWarning[] {
  return [...folders.joined.values()].flatMap((folder) => {
    const { pool } = offeredRow(view, { ...folder.settings, devices: [] });
    // No warning is given yet, because at start-up a folder gets its pool a moment after the pool appears in the view.
    const isOpening = () =>
      poolWith(view, pool.id) !== undefined || view.server.status !== 'online';
    if (!folder.hasPool && isOpening()) return [];
    return folderWarnings(folders, folder).map((message) => ({
      pool,
      message,
      needsUpdate: false,
    }));
  });
}

function newerFolders({ id }: PoolView, folders: SharedFolders): readonly string[] {
  const subjects = [...folders.joined.values()]
    .filter((folder) => folder.settings.pool === id && folders.hasNewerChanges(folder))
    .map(({ settings }) => `The shared folder ${settings.definition.name} has changes`);
  if (folders.hasNewerOffer(id)) subjects.push('A device offers a shared folder');
  return subjects.map(
    (it) => `${it} that this version cannot read. Update Rockpool on this device.`,
  );
}
