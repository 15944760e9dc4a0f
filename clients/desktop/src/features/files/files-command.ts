// `rockpool files`: lists the files of pools, and controls their downloads, the cache, and links for people without an account.

import { command } from '@rockpool/cli';
import { LiveLine } from '../../cli/live-line.ts';
import { EXIT_CODES, sourceOf, withAgent } from '../../cli/with-agent.ts';
import { tellOfPause } from '../limits/limits-command.ts';
import { CHANGE_ACTIONS, FILES_OPTIONS, type FilesAction } from './files-action.ts';
import { LINK_ACTIONS } from './files-links.ts';
import { cacheAction, historyAction, listAction } from './files-list.ts';
import { saveAction, showAction } from './files-save.ts';

const ACTIONS: Readonly<Record<string, FilesAction>> = {
  list: listAction,
  ...CHANGE_ACTIONS,
  save: saveAction,
  show: showAction,
  history: historyAction,
  cache: cacheAction,
  ...LINK_ACTIONS,
};

export const filesCommand = command({
  name: 'files',
  summary: 'lists, downloads, saves and deletes files; sets the cache; makes links',
  forms: [
    '[list [ID]] [--from]',
    'get ID… [--no-wait]',
    'pause|retract ID…',
    'delete ID… [--yes]',
    'keep ID… [--remove]',
    'save ID [INSIDE] [-] [--into]',
    'show ID',
    'history',
    'cache [--limit] [--free] [--sent] [--into] [--ask-above] [--pool] [--last-copies]',
    'links',
    'unlink LINK…',
    'link FILE [--for] [--once] [--in-place]',
  ],
  terms: {
    list: 'lists the files of your pools; with an ID, what a folder contains',
    'get, pause': 'starts or continues a download, or stops it; what has arrived stays',
    delete: "deletes the agent's copy or cancels its download; saved files and originals stay",
    retract: 'deletes an offer and its copies on all devices; saved files and originals stay',
    keep: 'downloads a file and never deletes it to make room',
    save: 'saves a file or folder, also once more; only the path INSIDE a folder; - to standard output',
    show: 'opens the directory where it was last saved',
    history: 'lists what your devices have sent and received',
    cache: 'shows how much space the files of each pool take, and what exists only here',
    link: 'prints a link to an ID or a path, for somebody without an account; the agent must run',
    'links, unlink': 'lists the links, or makes one useless',
    ID: 'an id from the list, or the name of a file',
  },
  options: FILES_OPTIONS,
  notes: EXIT_CODES,
  run(context) {
    const { options } = context;
    const [word, ...given] = context.action('list', ['from', 'pool']);
    const run = ACTIONS[word]?.(given, options);
    const line = new LiveLine(context.terminal);
    return withAgent(context, options, async (task) => {
      const source = await sourceOf(task.agent, options.pool ?? options.from);
      if (word === 'get' || word === 'save') await tellOfPause(task.agent, context.terminal.error);
      const json = options.json === true;
      await run?.({ ...task, context, line, source, json }).finally(() => line.hide());
    });
  },
});
