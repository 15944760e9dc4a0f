// `rockpool nearby`: hands files and text to another machine on the same network, without a server or an invite.

import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { type CommandContext, readArguments, type Subcommand, UsageError } from '@rockpool/cli';
import { AGENT_OPTIONS_USAGE, withAgent } from '../../cli/with-agent.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { NEARBY_OPTIONS, type NearbyOptions, prepareDirectory } from './nearby-task.ts';
import { NEARBY } from './requests.ts';

/** The options that each action takes beside the common ones. */
const ACTIONS: Readonly<Record<string, readonly (keyof NearbyOptions)[]>> = {
  list: [],
  send: ['to', 'text', 'name'],
  receive: ['into', 'follow', 'name', 'listen'],
  on: ['into'],
  off: [],
};

export const nearbyCommand: Subcommand = {
  name: 'nearby',
  summary: 'hands files and text to a machine on the same network, without a server',
  usage: [
    'rockpool nearby [list]',
    'rockpool nearby send [FILE…] [--text TEXT] [--to NAME|ADDRESS:PORT] [--name NAME]',
    'rockpool nearby receive [--into DIR] [--follow] [--name NAME] [--listen ADDRESS:PORT]',
    'rockpool nearby on [--into DIR]',
    'rockpool nearby off',
    '',
    '  list               lists who receives on this network',
    '  send               sends files, folders or a text; --to is needed if several receive',
    '  receive            waits for one sender, or with --follow for any number; saves into the current directory',
    '  on, off            the agent always takes what your own devices send (default: into ~/Downloads)',
    '  --to NAME          the beginning of a name in the list, or an address in it; ADDRESS:PORT needs no discovery',
    '  --name NAME        how the other side sees you (default: the name of this device)',
    '  --listen ADDRESS:PORT  receive there, unannounced; for networks that block discovery',
    '',
    'Strangers compare six digits, and both say yes. They need no account and no agent.',
    '',
    AGENT_OPTIONS_USAGE,
  ].join('\n'),
  async run(context: CommandContext): Promise<number> {
    const { values: options, positionals } = readArguments(context.args, NEARBY_OPTIONS);
    const [action = 'list', ...paths] = positionals;
    if (!Object.hasOwn(ACTIONS, action))
      throw new UsageError(`rockpool nearby takes ${Object.keys(ACTIONS).join(', ')}`);
    const foreign = Object.values(ACTIONS)
      .flat()
      .find((name) => options[name] !== undefined && !ACTIONS[action]?.includes(name));
    if (foreign !== undefined)
      throw new UsageError(`rockpool nearby ${action} takes no --${foreign}`);
    if (action !== 'send' && paths.length > 0)
      throw new UsageError(`rockpool nearby ${action} takes only options`);
    if (action === 'on' || action === 'off') return switchOwn(context, options, action);
    // Loaded here, so that other commands start without TLS and mDNS.
    if (action === 'receive')
      return (await import('./nearby-receive.ts')).receive(context, options);
    const { list, send } = await import('./nearby-send.ts');
    return action === 'list' ? list(context, options) : send(context, options, paths);
  },
};

function switchOwn(context: CommandContext, options: NearbyOptions, action: 'on' | 'off') {
  return withAgent(context, options, async ({ agent }) => {
    const directory =
      action === 'off' ? null : resolve(options.into ?? join(homedir(), 'Downloads'));
    if (directory !== null) await prepareDirectory(directory);
    const state = await agent.request(NEARBY.nearby, { directory });
    const words =
      directory === null
        ? 'This device does not announce itself on the network any more.'
        : `Your devices on this network find this one as ${state.name}. What they send is saved in ${directory}.`;
    context.terminal.out(options.json ? jsonLine({ event: 'nearby', ...state }) : plainLine(words));
  });
}
