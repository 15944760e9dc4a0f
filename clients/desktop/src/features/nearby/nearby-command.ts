// Implements `rockpool nearby`, which sends files and text to another machine on the same network, without a server or
// an invite.

import { resolve } from 'node:path';
import type { CommandContext } from '@rockpool/cli';
import { command } from '@rockpool/cli';
import { downloadsDirectory } from '@rockpool/system/downloads';
import { EXIT_CODES, withAgent } from '../../cli/with-agent.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { NEARBY_OPTIONS, type NearbyOptions, prepareDirectory } from './nearby-task.ts';
import { NEARBY } from './requests.ts';

export const nearbyCommand = command({
  name: 'nearby',
  summary: 'hands files and text to a machine on the same network, without a server',
  forms: [
    '[list]',
    'send [FILE…] [--text] [--to] [--name]',
    'receive [--into] [--follow] [--name] [--listen]',
    'on [--into]',
    'off',
  ],
  terms: {
    list: 'lists who receives on this network',
    send: 'sends files, folders or a text; --to is needed if several receive',
    receive:
      'waits for one sender, or with --follow for any number; saves into the current directory',
    'on, off': 'the agent always takes what your own devices send (default: into ~/Downloads)',
  },
  options: NEARBY_OPTIONS,
  notes: [
    EXIT_CODES,
    '',
    'Strangers compare six digits, and both say yes. They need no account and no agent.',
  ].join('\n'),
  async run(context) {
    const { options } = context;
    const [action, ...paths] = context.action('list');
    if (action === 'on' || action === 'off') return switchOwn(context, options, action);
    // These modules are imported lazily, so that other commands start without loading TLS and mDNS.
    if (action === 'receive')
      return (await import('./nearby-receive.ts')).receive(context, options);
    const { list, send } = await import('./nearby-send.ts');
    return action === 'list' ? list(context, options) : send(context, options, paths);
  },
});

function switchOwn(context: CommandContext, options: NearbyOptions, action: 'on' | 'off') {
  return withAgent(context, options, async ({ agent }) => {
    const directory =
      action === 'off' ? null : resolve(options.into ?? (await downloadsDirectory(context.env)));
    if (directory !== null) await prepareDirectory(directory);
    const state = await agent.request(NEARBY.nearby, { directory });
    const words =
      directory === null
        ? 'This device does not announce itself on the network any more.'
        : `Your devices on this network find this one as ${state.name}. What they send is saved in ${directory}.`;
    context.terminal.out(options.json ? jsonLine({ event: 'nearby', ...state }) : plainLine(words));
  });
}
