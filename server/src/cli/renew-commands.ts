// `rockpool reload` and `rockpool renew-key`: give running nodes new settings or new keys.

import { basename } from 'node:path';
import { type CommandContext, command } from '@rockpool/cli';
import {
  askKeyRenewal,
  askPushKeyRenewal,
  askReload,
  ControlError,
} from '../control/control-client.ts';
import { nodeDirectories, runningNodeDirectory } from './data-directory.ts';

const DATA_HELP =
  'the data directory of a running node, or one that contains several (else ROCKPOOL_DATA)';

const PUSH_KEYS_RENEWED = [
  "The cluster has new keys for pushes and for the mailbox's tickets. A node that is down gets them when it is back.",
  'Ask people to open Rockpool: a closed browser gets no notifications until then.',
].join('\n');

export const reloadCommand = command({
  name: 'reload',
  summary: 'lets a running node read its settings and secrets again',
  forms: ['[--environment] [--data]'],
  about: [
    'The node reads the file of ROCKPOOL_CONFIG and its secret files, as after SIGHUP. Log level, backups, and STUN and',
    'TURN servers for clients change at once; other changes are named. If a setting is wrong, nothing changes.',
  ].join('\n'),
  options: {
    environment: {
      help: "the ROCKPOOL_ variables of this command replace the node's, until it restarts",
    },
    data: { value: 'DIR', help: DATA_HELP },
  },
  async run(context) {
    const {
      options: { data, environment },
    } = context;
    return await askEach(context, nodeDirectories(context.env, data), async (dataDir) => {
      const { applied, needRestart } = await askReload(
        dataDir,
        environment ? context.env : undefined,
      );
      return [
        'Settings and secrets were read again.',
        ...(applied.length === 0 ? [] : [`Now in force: ${applied.join(', ')}`]),
        ...(needRestart.length === 0 ? [] : [`Restart the node for: ${needRestart.join(', ')}`]),
      ].join('\n');
    });
  },
});

export const renewKeyCommand = command({
  name: 'renew-key',
  summary: 'gives a running node a new key for connections to the other nodes',
  forms: ['[--push] [--data]'],
  options: {
    push: {
      help: "renews the whole cluster's keys for pushes and for the mailbox's tickets instead",
    },
    data: { value: 'DIR', help: DATA_HELP },
  },
  async run(context) {
    const {
      options: { data, push },
    } = context;
    if (push) {
      return await askEach(
        context,
        [await runningNodeDirectory(context.env, data)],
        async (dataDir) => {
          await askPushKeyRenewal(dataDir);
          return PUSH_KEYS_RENEWED;
        },
      );
    }
    return await askEach(context, nodeDirectories(context.env, data), async (dataDir) => {
      const { name, away } = await askKeyRenewal(dataDir);
      return [
        `Node ${name} has a new key. The old one is refused from now on.`,
        ...away.map((peer) => `Node ${peer} was not connected; it learns this when it is.`),
      ].join('\n');
    });
  },
});

/** Continues with the next node if a node fails. Returns the exit code. */
async function askEach(
  { terminal }: CommandContext,
  directories: readonly string[],
  ask: (dataDir: string) => Promise<string>,
): Promise<number> {
  let code = 0;
  for (const directory of directories) {
    const prefix = directories.length > 1 ? `${basename(directory)}: ` : '';
    try {
      terminal.out(prefix + (await ask(directory)));
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      terminal.error(prefix + error.message);
      code = 1;
    }
  }
  return code;
}
