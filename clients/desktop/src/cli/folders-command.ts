// `rockpool folders`: keeps directories the same on several devices.

import { posix, resolve } from 'node:path';
import {
  type CommandContext,
  parseSize,
  readArguments,
  type Subcommand,
  UsageError,
} from '@rockpool/cli';
import type { AgentConnection } from '../control/control-client.ts';
import type { FolderRequest, FolderRow } from '../control/folder-messages.ts';
import { jsonLine } from '../plain-text.ts';
import { folderLines, folderTable, pathTable, versionTable } from './folder-words.ts';
import { AGENT_OPTIONS, AGENT_OPTIONS_USAGE, sourceOf, withAgent } from './with-agent.ts';

const OPTIONS = {
  ...AGENT_OPTIONS,
  to: { type: 'string' },
  name: { type: 'string' },
  writer: { type: 'string', multiple: true },
  'read-only': { type: 'boolean' },
  'on-demand': { type: 'boolean' },
  bin: { type: 'string' },
  'no-wait': { type: 'boolean' },
  at: { type: 'string' },
  fetch: { type: 'boolean' },
  delete: { type: 'boolean' },
} as const;
type Options = ReturnType<typeof readArguments<typeof OPTIONS>>['values'];

/** The arguments of each action, and its options beside those that all have. */
const ACTIONS = new Map<string, readonly [takes: string, ...options: (keyof Options)[]]>([
  ['list', ['[FOLDER] [PATH]']],
  ['share', ['DIR', 'to', 'name', 'writer', 'read-only', 'bin']],
  ['join', ['FOLDER DIR', 'read-only', 'on-demand', 'bin']],
  ['status', ['[FOLDER]']],
  ['get', ['FOLDER [PATH]', 'no-wait']],
  ['versions', ['FOLDER [PATH]']],
  ['restore', ['FOLDER PATH', 'at']],
  ['resume', ['FOLDER', 'fetch', 'delete']],
  ['set', ['FOLDER', 'bin']],
  ['leave', ['FOLDER']],
]);

const NO_FOLDERS = 'There is no shared folder. Share one: rockpool folders share DIR';
const SHOWN: Partial<Record<FolderRequest['action'], readonly [typeof folderLines, none: string]>> =
  {
    list: [folderTable, NO_FOLDERS],
    paths: [pathTable, 'There are no files.'],
    versions: [versionTable, 'The bin has no such files.'],
  };

export const foldersCommand: Subcommand = {
  name: 'folders',
  summary: 'keeps a directory the same on your computers, or on those of a pool',
  usage: [
    'rockpool folders [list [FOLDER [PATH]]]',
    'rockpool folders share DIR [--to POOL] [--name NAME] [--read-only] [--writer PERSON]… [--bin SIZE]',
    'rockpool folders join FOLDER DIR [--read-only] [--on-demand] [--bin SIZE]',
    'rockpool folders status [FOLDER]',
    'rockpool folders get FOLDER [PATH] [--no-wait]',
    'rockpool folders versions FOLDER [PATH]',
    'rockpool folders restore FOLDER PATH [--at VERSION]',
    'rockpool folders resume FOLDER --fetch|--delete',
    'rockpool folders set FOLDER --bin SIZE',
    'rockpool folders leave FOLDER',
    '',
    '  list               lists your folders and those that other devices offer; with a FOLDER, its paths',
    '  share              offers a directory; each of the other devices decides whether it joins',
    '  join               keeps a folder in a directory; files that are there already become part of it',
    '  status             shows what is still to be fetched, and what is left out and why',
    '  get                fetches a path from now on, and waits until it is up to date',
    '  versions, restore  lists the bin, or brings a file back; for a directory, the files that are missing',
    '  resume             goes on after the directory was emptied: fetches the files again, or deletes them everywhere',
    '  leave              ends the sharing on this device; the files stay',
    '  FOLDER, PERSON     a name, or the beginning of a name or id',
    '  PATH               a path inside the folder',
    '  --to POOL          every member of this pool can join (default: me, your own devices)',
    '  --name NAME        what the others see (default: the name of the directory)',
    '  --read-only        share: the other members may only read; join: this device sends no changes',
    '  --writer PERSON    only you and this member may write; can be repeated, but not changed later',
    '  --on-demand        fetch only the names, and files with get',
    '  --bin SIZE         how much of replaced and deleted files this device keeps (default: 1GB)',
    '  --no-wait          do not wait until the files are here',
    '  --at VERSION       a number that versions prints (default: the newest)',
    AGENT_OPTIONS_USAGE,
    '',
    'DIR/.rockpool/ignore names the files that this device leaves out, as in .gitignore.',
  ].join('\n'),
  run(context: CommandContext): Promise<number> {
    const { values: options, positionals } = readArguments(context.args, OPTIONS);
    const [word = 'list', ...given] = positionals;
    checkUse(word, given, options);
    const request = requestOf(word as FolderRequest['action'], given, options);
    const { terminal } = context;
    return withAgent(context, options, async ({ agent }) => {
      const pool = word === 'share' ? await poolFor(agent, options.to) : {};
      const rows = await allRows(agent, { ...request, ...pool });
      const [inWords, none] = SHOWN[request.action] ?? [folderLines, NO_FOLDERS];
      if (options.json) for (const row of rows) terminal.out(jsonLine(row));
      else if (rows.length === 0) terminal.error(none);
      else terminal.out(inWords(rows));
    });
  },
};

async function poolFor(agent: AgentConnection, to: string | undefined) {
  // A pool's name could begin with "me".
  if (to !== undefined) return sourceOf(agent, to);
  return { pool: (await agent.request({ op: 'ownPool' })) as string };
}

async function allRows(
  agent: AgentConnection,
  first: FolderRequest,
): Promise<readonly FolderRow[]> {
  const rows: FolderRow[] = [];
  for (let request = first; ; request = { op: 'folders', action: 'page' }) {
    const page = (await agent.request(request)) as readonly FolderRow[];
    if (page.length === 0) return rows;
    rows.push(...page);
  }
}

function checkUse(word: string, given: readonly string[], options: Options): void {
  const [takes, ...allowed] = ACTIONS.get(word) ?? [];
  if (takes === undefined)
    throw new UsageError(`rockpool folders takes ${[...ACTIONS.keys()].join(', ')}`);
  const names = takes.split(' ');
  const isTooFew = given.length < names.filter((it) => !it.startsWith('[')).length;
  if (isTooFew || given.length > names.length || given.includes('')) {
    throw new UsageError(`rockpool folders ${word} takes ${takes}`);
  }
  const wrong = Object.keys(options).find(
    (it) => !(it in AGENT_OPTIONS) && !allowed.some((name) => name === it),
  );
  if (wrong !== undefined)
    throw new UsageError(`rockpool folders ${word} has no option --${wrong}`);
  if (word === 'resume' && options.fetch === options.delete) {
    throw new UsageError('rockpool folders resume takes either --fetch or --delete');
  }
  if (word === 'set' && options.bin === undefined)
    throw new UsageError('rockpool folders set takes --bin SIZE');
  if (options.at !== undefined && !/^\d{1,15}$/.test(options.at)) {
    throw new UsageError('--at takes a number that rockpool folders versions prints');
  }
}

function requestOf(
  action: FolderRequest['action'],
  [first, second]: readonly string[],
  options: Options,
): FolderRequest {
  const base = {
    op: 'folders',
    action,
    ...(options.bin !== undefined && { binBytes: readBin(options.bin) }),
  } as const;
  if (action === 'share') {
    const writers = options.writer ?? (options['read-only'] ? [] : undefined);
    const { name } = options;
    return {
      ...base,
      path: resolve(first ?? ''),
      ...(writers && { writers }),
      ...(name !== undefined && { name }),
    };
  }
  if (first === undefined) return base;
  if (action === 'join') {
    const [isReadOnly, isOnDemand] = [options['read-only'] === true, options['on-demand'] === true];
    return { ...base, folder: first, path: resolve(second ?? ''), isReadOnly, isOnDemand };
  }
  return {
    ...base,
    action: action === 'list' ? 'paths' : action,
    folder: first,
    path: posix.join('/', second ?? '', '/').slice(1, -1),
    wait: options['no-wait'] !== true,
    how: options.delete ? 'delete' : 'fetch',
    ...(options.at !== undefined && { version: Number(options.at) }),
  };
}

function readBin(typed: string): number {
  const bytes = typed === '0' ? 0 : parseSize(typed);
  if (bytes !== undefined) return bytes;
  throw new UsageError('--bin takes a size with its unit, such as 5GB, or 0');
}
