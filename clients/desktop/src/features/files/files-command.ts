// `rockpool files`: lists the files of pools, and controls their downloads, the cache, and links for people without an account.

import { type CommandContext, readArguments, type Subcommand, UsageError } from '@rockpool/cli';
import { LiveLine } from '../../cli/live-line.ts';
import { AGENT_OPTIONS, AGENT_OPTIONS_USAGE, sourceOf, withAgent } from '../../cli/with-agent.ts';
import { tellOfPause } from '../limits/limits-command.ts';
import { FILES_OPTIONS, type FilesAction, type FilesOptions } from './files-action.ts';
import { cacheAction } from './files-cache.ts';
import { CHANGE_ACTIONS } from './files-change.ts';
import { LINK_ACTIONS } from './files-links.ts';
import { historyAction, listAction } from './files-list.ts';
import { saveAction, showAction } from './files-save.ts';

const ACTIONS = new Map<string, FilesAction>(
  Object.entries({
    list: listAction,
    ...CHANGE_ACTIONS,
    save: saveAction,
    show: showAction,
    history: historyAction,
    cache: cacheAction,
    ...LINK_ACTIONS,
  }),
);

export const filesCommand: Subcommand = {
  name: 'files',
  summary: 'lists, downloads, saves and deletes files; sets the cache; makes links',
  usage: [
    'rockpool files [list [ID]] [--from POOL]',
    'rockpool files get ID… [--no-wait]',
    'rockpool files pause|delete|retract ID…',
    'rockpool files keep ID… [--remove]',
    'rockpool files save ID [INSIDE] [-] [--into DIR]',
    'rockpool files show ID',
    'rockpool files history',
    'rockpool files cache [--limit SIZE] [--free SIZE] [--ask-above SIZE] [--pool POOL]',
    'rockpool files links',
    'rockpool files unlink LINK…',
    'rockpool files link FILE [--for TIME] [--once] [--in-place]',
    '',
    '  list               lists the files of your pools; with an ID, what a folder contains',
    '  get, pause         starts or continues a download, or stops it; what has arrived stays',
    "  delete             deletes the agent's copy or cancels its download; saved files and originals stay",
    '  retract            deletes an offer and its copies on all devices; saved files and originals stay',
    '  keep               downloads a file and never deletes it to make room',
    '  save               saves a file or folder, also once more; only the path INSIDE a folder; - to standard output',
    '  show               opens the directory where it was last saved',
    '  history            lists what your devices have sent and received',
    '  cache              shows how much space the files of each pool take',
    '  link               prints a link to an ID or a path, for somebody without an account; the agent must run',
    '  links, unlink      lists the links, or makes one useless',
    '  ID                 an id from the list, or the name of a file',
    '  --from POOL        only the files of this pool; me: of My devices',
    '  --no-wait          do not wait until the download is complete',
    '  --remove           the file may be deleted to make room again',
    '  --into DIR         the directory to save in (default: the current one)',
    '  --limit SIZE       beyond this size, such as 20GB, the oldest files are deleted; or none',
    '  --free SIZE        delete the oldest files now until this much is freed; or all',
    '  --ask-above SIZE   larger files come only on request; or none; with --pool also default',
    '  --pool POOL        the pool for --free and --ask-above',
    '  --for TIME         how long the link works, such as 30m, 12h or 7d (default: 1d; at most 30d)',
    '  --once             the link works for one download',
    '  --in-place         the agent makes no copy of a path with 4 MiB or more',
    AGENT_OPTIONS_USAGE,
  ].join('\n'),
  run(context: CommandContext): Promise<number> {
    const { values: options, positionals } = readArguments(context.args, FILES_OPTIONS);
    const [word = 'list', ...given] = positionals;
    const run = checkedAction(word, given, options).prepare(given, options);
    const line = new LiveLine(context.terminal);
    return withAgent(context, options, async (task) => {
      const source = await sourceOf(task.agent, options.pool ?? options.from);
      if (word === 'get' || word === 'save') await tellOfPause(task.agent, context.terminal.error);
      const json = options.json === true;
      await run({ ...task, context, line, source, json }).finally(() => line.hide());
    });
  },
};

function checkedAction(word: string, given: readonly string[], options: FilesOptions): FilesAction {
  const action = ACTIONS.get(word);
  if (action === undefined) {
    throw new UsageError(`rockpool files takes ${[...ACTIONS.keys()].join(', ')}`);
  }
  const { takes } = action;
  const isTooFew = given.length < takes.filter((it) => !it.startsWith('[')).length;
  const isTooMany = given.length > takes.length && !takes.at(-1)?.endsWith('…');
  if (isTooFew || isTooMany) {
    throw new UsageError(`rockpool files ${word} takes ${takes.join(' ') || 'no argument'}`);
  }
  const allowed = [...Object.keys(AGENT_OPTIONS), 'from', 'pool', ...action.options];
  const wrong = Object.keys(options).find((option) => !allowed.includes(option));
  if (wrong !== undefined) throw new UsageError(`rockpool files ${word} has no option --${wrong}`);
  return action;
}
