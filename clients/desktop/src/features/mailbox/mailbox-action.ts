// Implements `rockpool pools mailbox POOL [on|off]`, which shows a pool's mailbox and turns it on or off.

import { type Terminal, UsageError } from '@rockpool/cli';
import { act } from '../../agent/act.ts';
import type { AgentConnection } from '../../agent/control-client.ts';
import { type AgentOptions, sourceOf } from '../../cli/with-agent.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { stateInWords } from './mailbox-words.ts';
import { MAILBOX } from './requests.ts';

export const mailboxAction = {
  takes: ['POOL', '[on|off]'],
  prepare([choice = '', word]: readonly string[], { json }: AgentOptions) {
    if (word !== undefined && word !== 'on' && word !== 'off')
      throw new UsageError('rockpool pools mailbox takes POOL [on|off]');
    return async (use: { readonly agent: AgentConnection; readonly terminal: Terminal }) => {
      const { agent, terminal } = use;
      const { pool = '' } = await sourceOf(agent, choice);
      if (word !== undefined) await act(agent, 'setMailbox', pool, word === 'on');
      const state = await agent.request(MAILBOX.mailbox, { pool });
      if (json === true) return terminal.out(jsonLine({ event: 'mailbox', ...state }));
      for (const line of stateInWords(state)) terminal.out(plainLine(line));
      if (word === 'off')
        terminal.out('What waited there is deleted. The devices keep their copies.');
    };
  },
};
