// Implements `rockpool folders`, which keeps directories in sync on several devices.

import { realpathSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { OptionValues } from '@rockpool/cli';
import { type CommandContext, command, parseSize, UsageError } from '@rockpool/cli';
import { countInWords } from '@rockpool/client-core/for-commands';
import { AGENT } from '../../agent/agent-requests.ts';
import { choose, shortId } from '../../agent/choose.ts';
import type { AgentConnection } from '../../agent/control-client.ts';
import { askPerson } from '../../cli/ask-person.ts';
import {
  AGENT_OPTIONS,
  type AgentTask,
  EXIT_CODES,
  sourceOf,
  withAgent,
} from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { failureOf } from '../../platform/failure.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { readSince } from '../../platform/read-since.ts';
import { ONLY_MISSING } from './folder-advice.ts';
import type { FolderRequest } from './folder-request.ts';
import { type FolderRow, rowsOf } from './folder-rows.ts';
import {
  changeTable,
  folderLines,
  folderTable,
  pathTable,
  rewoundLines,
  versionTable,
} from './folder-words.ts';
import {
  askAboutFolders,
  countExistingFiles,
  EXISTING_FILES_MAX,
  pathInFolder,
} from './requests.ts';

const TIME_FORMS = '10m, 2h, 3d, today, yesterday, 2026-12-01 or 2026-12-01T14:00';
const CHANGES_SINCE = '7d';

const OPTIONS = {
  to: { value: 'POOL', help: 'every member of this pool can join (default: me, your own devices)' },
  name: { value: 'NAME', help: 'what the others see (default: the name of the directory)' },
  'read-only': {
    help: 'share: the other members may only read; join: this device sends no changes',
  },
  writer: {
    value: 'PERSON',
    help: 'only you and this member may write; can be repeated, but not changed later',
    multiple: true,
  },
  'on-demand': { help: 'fetch only the names, and files with get' },
  bin: {
    value: 'SIZE',
    help: 'how much of replaced and deleted files this device keeps (default: 1GB)',
  },
  'always-on': {
    value: 'yes|no',
    help: "whether the pool's always-on devices keep a copy, which they can read (default: no)",
  },
  backup: {
    help: "the pool's backup keeps the folder, encrypted (default for share, if the pool has one)",
  },
  'no-backup': {
    help: 'only computers keep the folder; with set, the backup erases it after 30 days',
  },
  'no-gitignore': {
    help: 'also share .git and what .gitignore files name; cannot be changed later',
  },
  'no-wait': { help: 'do not wait until the files are here' },
  at: { value: 'VERSION', help: 'a number that versions prints (default: the newest)' },
  'as-of': {
    value: 'TIME',
    help: 'makes PATH as it was then, on all devices; . is the whole folder',
  },
  'dry-run': { help: 'only lists what that would change' },
  since: { value: 'TIME', help: `default: ${CHANGES_SINCE}` },
  yes: { help: 'do not ask before sharing the files that are in DIR already' },
  fetch: { help: 'after an accident or a restored backup: brings back what this disk has lost' },
  send: {
    help: 'instead: takes this disk as it is, for all devices, and allows deletions that the bin cannot keep',
  },
  delete: { help: 'the same as --send' },
  ...AGENT_OPTIONS,
} as const;

type Options = OptionValues<typeof OPTIONS>;

const NO_FOLDERS = 'There is no shared folder. Share one: rockpool folders share DIR';
const SHOWN: Partial<
  Record<FolderRequest['action'], readonly [(rows: readonly FolderRow[]) => string, none: string]>
> = {
  list: [folderTable, NO_FOLDERS],
  paths: [pathTable, 'There are no files.'],
  versions: [
    versionTable,
    "This device's bin has no such files. `rockpool folders changes` and `restore` also ask the other devices.",
  ],
  end: [
    folderLines,
    'The folder has ended. `rockpool folders bring-back` undoes that for 30 days.',
  ],
  bringBack: [folderTable, NO_FOLDERS],
  changes: [changeTable, 'Nothing has changed in that time.'],
  restore: [folderLines, 'Nothing has changed since then.'],
  giveUp: [folderLines, 'Nothing waits for content that no connected device has.'],
};

const UNFINISHED: Readonly<Record<string, string>> = {
  wait: 'No other device has confirmed all files yet; `rockpool folders status` says why.',
  get: 'The agent goes on fetching; `rockpool folders status` says what is missing.',
};

export const foldersCommand = command({
  name: 'folders',
  summary: 'keeps a directory the same on your computers, or on those of a pool',
  forms: [
    '[list [FOLDER [PATH]]]',
    'share DIR [--to] [--name] [--read-only] [--writer]… [--bin] [--always-on] [--no-backup] [--no-gitignore]',
    'join FOLDER DIR [--read-only] [--on-demand] [--bin] [--yes]',
    'status [FOLDER]',
    'wait FOLDER',
    'get FOLDER [PATH] [--no-wait]',
    'free FOLDER PATH',
    'changes FOLDER [PATH] [--since]',
    'versions FOLDER [PATH]',
    'restore FOLDER PATH [--at | --as-of [--dry-run]]',
    'give-up FOLDER [PATH]',
    'pause|scan|confirm|leave FOLDER',
    'end|bring-back FOLDER',
    'resume FOLDER [--fetch|--send|--delete]',
    'move FOLDER DIR',
    'set FOLDER [--bin] [--always-on] [--backup|--no-backup]',
  ],
  terms: {
    list: 'lists your folders and those that other devices or a backup offer; with a FOLDER, its paths',
    share: 'offers a directory; each of the other devices decides whether it joins',
    join: 'keeps a folder in a directory; files that are there already become part of it',
    status: 'shows what each device lacks, and what is left out and why',
    end: 'ends a folder that only the backup has; for the person who started it, and for owners',
    'bring-back': 'undoes that, for 30 days',
    wait: 'waits until another device or the backup has all that is shared here',
    get: 'fetches a path from now on, and waits until it is up to date',
    free: 'deletes the copies of a path on this device only, and fetches it no more',
    changes: 'lists who has changed what',
    versions: "lists this device's bin",
    restore: 'brings a file back; for a directory, the files that are missing',
    'give-up': 'stops waiting for content that no connected device has, on all devices',
    'pause, resume': 'stops sending and fetching, and goes on',
    scan: 'compares all files now',
    confirm: 'accepts the .gitignore rules that another device has loosened',
    move: 'moves the directory, or names the place to which you have moved it',
    leave: 'ends the sharing on this device; the files stay',
    'FOLDER, PERSON':
      'a name, or the beginning of a name or id; . is the folder whose directory you are in',
    PATH: 'a path inside the folder',
    TIME: `${TIME_FORMS}`,
  },
  options: OPTIONS,
  notes: [
    EXIT_CODES,
    '',
    'A new folder leaves out .git and what its .gitignore files name, on all devices.',
    'DIR/.rockpool/ignore names the files that this device leaves out, as in .gitignore.',
  ].join('\n'),
  run(context) {
    const { terminal, options } = context;
    const [word, ...given] = context.action('list');
    checkUse(word, given, options);
    const request = requestOf(word, given, options);
    const ask = async (task: AgentTask) => {
      const { agent } = task;
      if (word === 'join' && !options.yes) await agreeToExisting(context, task, request);
      if (word === 'share') await warnOfNamesake(context, agent, request);
      if (request.action === 'unpause') await requirePaused(agent, request);
      if (word === 'wait' && terminal.interactive) terminal.error('Waiting for a second copy…');
      const pool: { pool?: string } = word === 'share' ? await poolFor(agent, options.to) : {};
      const rows = await askAboutFolders(agent, { ...request, ...pool });
      const [inWords, none] = SHOWN[request.action] ?? [folderLines, NO_FOLDERS];
      if (options.json) for (const row of rows) terminal.out(jsonLine(row));
      else if (rows.length === 0) terminal.error(none);
      else terminal.out(request.isDryRun ? rewoundLines(rows, true) : inWords(rows));
      const isOfDirectory = rows.some((row) => 'path' in row && row.path !== request.path);
      if (word === 'restore' && !options['as-of'] && isOfDirectory) terminal.error(ONLY_MISSING);
      const lacking = rowsOf(rows, 'rewound').find(({ action }) => action === 'unavailable');
      if (lacking && !request.isDryRun)
        throw new AgentError('SHARED_PATH_UNAVAILABLE', lacking.path);
    };
    return withAgent(context, options, ask, () => UNFINISHED[word] ?? '');
  },
});

/** Asks the person before `join` shares files that are already in the directory. */
async function agreeToExisting(
  { terminal }: CommandContext,
  { agent, signal }: AgentTask,
  { folder = '', path = '', isReadOnly }: FolderRequest,
): Promise<void> {
  const count = isReadOnly ? 0 : await countExistingFiles(path);
  if (count === 0) return;
  const all = rowsOf(await askAboutFolders(agent, { action: 'list' }), 'folder');
  const offered = all.filter(({ state }) => state === 'offered');
  const { pool, obeysGitignore } = choose(offered, folder);
  const files = `${count === EXISTING_FILES_MAX ? 'at least ' : ''}${countInWords(count, 'file', 'files')}`;
  const except = obeysGitignore ? ', except .git and what .gitignore files name' : '';
  const question = `${path} has ${files} already. Share all of it with everybody in ${pool.name}${except}?`;
  if (!(await askPerson(terminal, question, { signal })))
    throw new AgentError('SHARED_FOLDER_NOT_EMPTY', path);
}

/**
 * Warns if another device offers a folder of the same name, because people tend to run `share` on each computer and
 * expect one common folder.
 */
async function warnOfNamesake(
  { terminal }: CommandContext,
  agent: AgentConnection,
  asked: FolderRequest,
) {
  const { path = '', name = basename(path) } = asked;
  const all = rowsOf(await askAboutFolders(agent, { action: 'list' }), 'folder');
  const other = all.find((it) => it.state === 'offered' && it.name === name.normalize('NFC'));
  if (other === undefined) return;
  const join = `rockpool folders join ${shortId(other.id)} DIR`;
  terminal.error(
    plainLine(
      `Another device offers a folder ${name}, and this makes a separate one. To keep both the same, leave this one and run \`${join}\`.`,
    ),
  );
}

/** Plain `resume` only ends a pause that the person made. A folder that has paused by itself needs --fetch or --send. */
async function requirePaused(
  agent: AgentConnection,
  { folder = '' }: FolderRequest,
): Promise<void> {
  const status = await askAboutFolders(agent, { action: 'status', folder }).catch(
    (error: unknown) => {
      if (failureOf(error)?.code === 'CHOICE_UNKNOWN') return [];
      throw error;
    },
  );
  if (rowsOf(status, 'folder')[0]?.state === 'paused') return;
  throw new UsageError(
    'rockpool folders resume takes --fetch or --send, unless you have paused the folder',
  );
}

async function poolFor(agent: AgentConnection, to: string | undefined) {
  // The default does not use the choice `me`, because another pool's name could begin with "me".
  if (to !== undefined) return sourceOf(agent, to);
  return { pool: await agent.request(AGENT.ownPool, {}) };
}

function checkUse(word: string, given: readonly string[], options: Options): void {
  if (given.includes('')) throw new UsageError(`rockpool folders ${word} takes no empty argument`);
  if (options.fetch && (options.delete || options.send)) {
    throw new UsageError('rockpool folders resume takes either --fetch or --send');
  }
  if (options.at !== undefined && options['as-of'] !== undefined) {
    throw new UsageError('rockpool folders restore takes either --at or --as-of');
  }
  if (options['dry-run'] && options['as-of'] === undefined) {
    throw new UsageError('--dry-run needs --as-of');
  }
  if (options.backup && options['no-backup'])
    throw new UsageError('rockpool folders set takes either --backup or --no-backup');
  const settings = [options.bin, options['always-on'], options.backup, options['no-backup']];
  if (word === 'set' && !settings.some(Boolean))
    throw new UsageError(
      'rockpool folders set takes --bin SIZE or --always-on yes|no, or --backup or --no-backup',
    );
  if (!['yes', 'no'].includes(options['always-on'] ?? 'no'))
    throw new UsageError('--always-on takes yes or no');
  if (options.at !== undefined && !/^\d{1,15}$/.test(options.at)) {
    throw new UsageError(
      '--at takes a number that rockpool folders versions prints; for a time, use --as-of',
    );
  }
}

function requestOf(
  word: string,
  [first, second]: readonly string[],
  options: Options,
): FolderRequest {
  const isDecided = options.fetch || options.delete || options.send;
  const renamed = {
    'give-up': 'giveUp',
    'bring-back': 'bringBack',
    resume: isDecided ? word : 'unpause',
  }[word];
  const action = (renamed ?? word) as FolderRequest['action'];
  const base = {
    action,
    ...(options.bin !== undefined && { binBytes: readBin(options.bin) }),
    ...(options['always-on'] !== undefined && { isKept: options['always-on'] === 'yes' }),
    ...((options.backup || options['no-backup']) && { isBackedUp: options.backup === true }),
  } as const;
  if (action === 'share') {
    const writers = options.writer ?? (options['read-only'] ? [] : undefined);
    const { name } = options;
    return {
      ...base,
      path: resolve(first ?? ''),
      ...(writers && { writers }),
      ...(options['no-gitignore'] && { obeysGitignore: false }),
      ...(name !== undefined && { name }),
    };
  }
  if (first === undefined) return base;
  if (action === 'join') {
    const [isReadOnly, isOnDemand] = [options['read-only'] === true, options['on-demand'] === true];
    return { ...base, folder: first, path: resolve(second ?? ''), isReadOnly, isOnDemand };
  }
  if (action === 'move') return { ...base, folder: first, path: resolve(second ?? '') };
  const time = action === 'changes' ? (options.since ?? CHANGES_SINCE) : options['as-of'];
  return {
    ...base,
    action: action === 'list' ? 'paths' : action,
    folder: first === '.' ? realpathSync('.') : first,
    path: pathInFolder(second),
    wait: options['no-wait'] !== true,
    how: options.delete || options.send ? 'delete' : 'fetch',
    ...(options.at !== undefined && { version: Number(options.at) }),
    ...(time !== undefined && { timeMs: readTime(time) }),
    ...(options['dry-run'] && { isDryRun: true }),
  };
}

function readBin(typed: string): number {
  const bytes = typed === '0' ? 0 : parseSize(typed);
  if (bytes !== undefined) return bytes;
  throw new UsageError('--bin takes a size with its unit, such as 5GB, or 0');
}

function readTime(typed: string): number {
  const timeMs = readSince(typed, Date.now())?.sinceMs;
  if (timeMs !== undefined && timeMs <= Date.now()) return timeMs;
  throw new UsageError(`a TIME is in the past, and like ${TIME_FORMS}`);
}
