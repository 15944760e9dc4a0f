// Defines a window's requests about shared folders. Each request validates its input, and calls the same code that the
// commands use.

import { mkdir } from 'node:fs/promises';
import { childrenIn, inListOrder, totalOf } from '@rockpool/client-core/folders';
import {
  FOLDER_ROWS_MAX,
  type FolderRequests,
  IGNORE_RULES_CHARACTERS_MAX,
  type RestoredFiles,
} from '@rockpool/client-core/window';
import { array, map, oneOf, type Schema, uint } from '@rockpool/protocol';
import { isFolderPath } from '@rockpool/protocol/live';
import { showDirectory } from '@rockpool/system/show-in-folder';
import { chosenPath } from '../../../agent/chosen-paths.ts';
import {
  anyId,
  flag,
  NAME_CHARACTERS_MAX,
  type RequestContext,
  request,
  typedText,
} from '../../../agent/request.ts';
import { windowRequests } from '../../../agent/window-requests.ts';
import { AgentError } from '../../../platform/agent-errors.ts';
import { backupFit } from '../backup-facts.ts';
import { join, rowsFor } from '../folder-actions.ts';
import { questionOf } from '../folder-errors.ts';
import { firstPaths } from '../folder-facts.ts';
import { restoreVersion } from '../folder-past.ts';
import type { FolderRequest } from '../folder-request.ts';
import { type FolderRow, rowsOf } from '../folder-rows.ts';
import { type FolderTask, freeFiles, want } from '../folder-waits.ts';
import { foldersWithUnsentChanges, hurry, sendLastChanges } from '../last-changes.ts';
import { NAMED_FILES_MAX, PREVIEWED_DIRECTORIES_MAX, WANTED_PATHS_MAX } from '../limits.ts';
import { reasonOf } from '../problem.ts';
import { countExistingFiles, EXISTING_FILES_MAX, measureDirectory } from '../requests.ts';
import { settleConflict } from '../settle-conflict.ts';
import { conflictsIn, filesIn, problemsIn, spaceOf } from './file-lists.ts';
import type { Lister } from './page.ts';
import { changeList, deletedList, momentList, versionList } from './past-lists.ts';
import { directoryFor, nearestOnDisk } from './places.ts';
import { detailsOf, nextSummaries, summariesOf } from './summaries.ts';

const path: Schema<string> = (value) =>
  typeof value === 'string' && isFolderPath(value) ? undefined : 'must be a path in the folder';
const [folder, name] = [anyId, typedText(NAME_CHARACTERS_MAX)];
const place = { choice: anyId, isInside: flag };

export const FOLDER_SCREENS = windowRequests<FolderRequests>({
  sharedFolders: request(map({}, { digest: anyId }), ({ digest }, context) =>
    nextSummaries(context, digest),
  ),
  unsentFolders: request(
    map({ waits: flag }),
    async ({ waits }, { sharedFolders: folders, rockpool }) => {
      hurry(folders);
      const staying = waits ? await sendLastChanges(folders) : foldersWithUnsentChanges(folders);
      const ids = staying.map(({ settings }) => settings.id);
      return summariesOf(rockpool.view(), folders).filter(({ id }) => ids.includes(id));
    },
  ),
  folderDetails: request(map({ folder }), (input, context) => detailsOf(taskOf(context, input))),
  folderChanges: list(changeList),
  folderFiles: list(filesIn),
  folderDeleted: list(deletedList),
  folderVersions: list(versionList),
  folderMoments: list(momentList),
  folderConflicts: list(conflictsIn),
  folderProblems: list(problemsIn),
  folderPlace: request(
    map({ name }, { ...place, obeysGitignore: flag }),
    async (input, context) => {
      const directory = directoryFor(context, input);
      const isEnough = (files: number) => files === EXISTING_FILES_MAX;
      const { files, leftOut } = await measureDirectory(directory, isEnough, input.obeysGitignore);
      return { directory, files, hasMore: isEnough(files), ignored: firstPaths(leftOut) };
    },
  ),
  shareFolder: request(
    map(
      { name, poolId: anyId, othersOnlyRead: flag },
      { ...place, isKept: flag, isBackedUp: flag, obeysGitignore: flag },
    ),
    async (input, context) => {
      const path = directoryFor(context, input);
      if (input.choice === undefined || input.isInside) await makeDirectory(path);
      const writers = input.othersOnlyRead && { writers: [] };
      const asked = {
        path,
        name: input.name,
        pool: input.poolId,
        isKept: input.isKept === true,
        ...(input.isBackedUp !== undefined && { isBackedUp: input.isBackedUp }),
        obeysGitignore: input.obeysGitignore !== false,
        ...writers,
      };
      const { rockpool, sharedFolders: folders } = context;
      return (await join({ rockpool, folders }, { action: 'share', ...asked })).settings.id;
    },
  ),
  previewFolder: request(map({ folder }), (input, context) => {
    if (context.sharedFolders.joined.has(input.folder)) return {};
    const preview = context.sharedFolders.previewOf(offeredOf(context, input));
    if (!preview?.isCurrent || preview.isPartial) return {};
    const children = inListOrder(childrenIn(preview.index, ''));
    const directories = children
      .filter(({ kind }) => kind === 'folder')
      .slice(0, PREVIEWED_DIRECTORIES_MAX)
      .map(({ path, files, size }) => ({ path, files, bytes: size }));
    return { content: { ...totalOf(children), directories } };
  }),
  folderSpace: request(map({ folder }, { path }), (input, context) =>
    spaceOf(taskOf(context, input).folder, input.path ?? ''),
  ),
  keepInFolder: request(map({ folder, isHere: flag }, { path }), async (input, context) => {
    const [task, top] = [taskOf(context, input), input.path ?? ''];
    if (!input.isHere) return { keptFiles: (await freeFiles(task, top)).keptFiles };
    await want(task, top);
    return { keptFiles: 0 };
  }),
  folderIgnoreRules: request(
    map({ folder }, { text: typedText(IGNORE_RULES_CHARACTERS_MAX) }),
    async ({ text, ...input }, context) => {
      const { folder } = taskOf(context, input);
      const { tree } = folder.context;
      try {
        if (text === undefined) return { text: tree.savedIgnoreRules() };
        await folder.enqueue(() => tree.saveIgnoreRules(text));
      } catch (error) {
        throw new AgentError('SHARED_FOLDER_UNUSABLE', `${tree.root}: ${reasonOf(error)}`);
      }
      folder.context.wake();
      return { text };
    },
  ),
  confirmFolderRules: request(map({ folder }), async (input, context) => {
    await runOn(context, input, { action: 'confirm' });
  }),
  setFolderKept: request(map({ folder, isKept: flag }), async (input, context) => {
    await runOn(context, input, { action: 'set', isKept: input.isKept });
  }),
  setFolderBackedUp: request(map({ folder, isBackedUp: flag }), async (input, context) => {
    await runOn(context, input, { action: 'set', isBackedUp: input.isBackedUp });
  }),
  backupFit: request(
    map({ poolId: anyId }, { folder, choice: anyId, obeysGitignore: flag }),
    async (input, context) => {
      const { poolId, folder, choice, obeysGitignore } = input;
      const ledger =
        folder === undefined ? undefined : taskOf(context, { folder }).folder.context.ledger;
      const bytes = ledger ? ledger.counts.bytes + ledger.lacked.bytes : 0;
      const { caller, gone, sharedFolders } = context;
      const chosen =
        choice === undefined
          ? undefined
          : await measureDirectory(chosenPath(caller, choice), () => gone.aborted, obeysGitignore);
      const fit = await backupFit(sharedFolders, poolId, chosen?.bytes ?? bytes);
      return fit ? { fit } : {};
    },
  ),
  joinFolder: request(
    map({ folder, sharesExisting: flag }, { ...place, leftOut: array(path, WANTED_PATHS_MAX) }),
    async (input, context) => {
      const offered = offeredOf(context, input);
      const path = directoryFor(context, { ...input, name: offered.definition.name });
      if (!input.sharesExisting && (await countExistingFiles(path)) > 0)
        throw new AgentError('SHARED_FOLDER_NOT_EMPTY', path);
      await run(context, {
        action: 'join',
        folder: offered.id,
        path,
        leftOut: input.leftOut ?? [],
      });
    },
  ),
  pauseFolder: request(map({ folder, isPaused: flag }), async (input, context) => {
    await runOn(context, input, { action: input.isPaused ? 'pause' : 'unpause' });
  }),
  answerFolder: request(
    map({
      folder,
      question: oneOf('emptied', 'setBack', 'missing', 'failed', 'binFull', 'diskFull'),
      how: oneOf('fetch', 'send'),
    }),
    async (input, context) => {
      // The answer is refused if the folder's question has changed, because the answer could then send losses that the
      // person has not seen.
      if (questionOf(taskOf(context, input)) !== input.question)
        throw new AgentError('SHARED_FOLDER_UNUSABLE');
      const how = input.how === 'send' ? 'delete' : 'fetch';
      await runOn(context, input, { action: 'resume', how });
    },
  ),
  findFolder: request(map({ folder, choice: anyId }), async (input, context) => {
    await runOn(context, input, { action: 'move', path: chosenPath(context.caller, input.choice) });
  }),
  setFolderBin: request(map({ folder, bytes: uint() }), async (input, context) => {
    await runOn(context, input, { action: 'set', binBytes: input.bytes });
  }),
  leaveFolder: request(map({ folder }), async (input, context) => {
    await runOn(context, input, { action: 'leave' });
  }),
  showFolder: request(map({ folder }, { path }), async (input, context) => {
    const shown = nearestOnDisk(taskOf(context, input).folder, input.path);
    await showDirectory(shown, process.env).catch((cause: unknown) => {
      throw new AgentError('FILE_MANAGER_MISSING', shown, { cause });
    });
  }),
  restoreInFolder: request(map({ folder, path }, { hash: anyId }), async (input, context) => {
    const { path, hash } = input;
    return summed(
      await (hash === undefined
        ? runOn(context, input, { action: 'restore', path })
        : restoreVersion(taskOf(context, input), path, hash)),
    );
  }),
  rewindFolder: request(map({ folder, timeMs: uint(), isDryRun: flag }), async (input, context) =>
    summed(await runOn(context, input, { ...input, action: 'restore' })),
  ),
  giveUpInFolder: request(map({ folder }), async (input, context) => {
    await runOn(context, input, { action: 'giveUp' });
  }),
  settleConflict: request(
    map({ folder, path, keep: oneOf('original', 'copy', 'both') }),
    (input, context) => settleConflict(taskOf(context, input), input.path, input.keep),
  ),
});

interface OfFolder {
  readonly folder: string;
}

function taskOf({ sharedFolders: folders, gone }: RequestContext, input: OfFolder): FolderTask {
  const folder = folders.joined.get(input.folder);
  if (folder === undefined) throw new AgentError('CHOICE_UNKNOWN');
  return { folders, folder, gone };
}

function offeredOf({ sharedFolders }: RequestContext, input: OfFolder) {
  const offered = sharedFolders.offered().find(({ id }) => id === input.folder);
  if (offered === undefined) throw new AgentError('CHOICE_UNKNOWN');
  return offered;
}

function run({ rockpool, sharedFolders: folders, gone }: RequestContext, asked: FolderRequest) {
  return rowsFor({ rockpool, folders }, asked, gone);
}

/** A command may name a folder by a prefix of its name, but a window must give the folder's id. */
function runOn(context: RequestContext, input: OfFolder, asked: FolderRequest) {
  return run(context, { ...asked, folder: taskOf(context, input).folder.settings.id });
}

function list<Row>(pageOf: Lister<Row>) {
  return request(
    map({ folder, count: uint(FOLDER_ROWS_MAX) }, { path, words: name, link: name }),
    (input, context) => pageOf(taskOf(context, input), input),
  );
}

async function makeDirectory(path: string): Promise<void> {
  await mkdir(path, { recursive: true }).catch((error: unknown) => {
    throw new AgentError('SHARED_FOLDER_UNUSABLE', `${path}: ${reasonOf(error)}`);
  });
}

function summed(rows: readonly FolderRow[]): RestoredFiles {
  const all = [
    ...rowsOf(rows, 'rewound').map(({ path, action }) => ({ path, action })),
    ...rowsOf(rows, 'restored').map(({ path }) => ({ path, action: 'restored' as const })),
  ];
  const count = (action: string) => all.filter((it) => it.action === action).length;
  return {
    restored: count('restored'),
    removed: count('removed'),
    unavailable: count('unavailable'),
    first: all.slice(0, NAMED_FILES_MAX),
  };
}
