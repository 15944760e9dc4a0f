// Implements `rockpool pools backup POOL [on|off|repair]`.

import { type Terminal, UsageError } from '@rockpool/cli';
import { act } from '../../agent/act.ts';
import type { AgentConnection } from '../../agent/control-client.ts';
import { type AgentOptions, sourceOf } from '../../cli/with-agent.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { BACKUP } from './requests.ts';

const EFFECTS = new Map([
  ['on', 'The server keeps messages and files, and cannot read them. The mailbox is on too.'],
  [
    'off',
    'The server erases it after 7 days, unless it is turned on again. It may have the only copy of older files.',
  ],
  ['repair', 'What was taken out of it in the last 7 days is back, except deleted messages.'],
]);
const ERRORS = {
  paused: 'It gets nothing new while the mailbox is off.',
  absent: 'These servers keep no backups any more.',
  down: 'It does not answer. New messages are added once it does.',
  full: 'It is full. It keeps what it has, and takes no new messages.',
  filesFull: 'It has no room for more files.',
  atLimit: 'It holds as much as one pool can have, whatever the quotas. Continue in a new pool.',
  emptied: 'It has lost its content, and this device is filling it again.',
  faulty: 'It has returned damaged or incomplete data, which this device ignores.',
} as const;

export const backupAction = {
  takes: ['POOL', '[on|off|repair]'],
  prepare([choice = '', word]: readonly string[], { json }: AgentOptions) {
    if (word !== undefined && !EFFECTS.has(word))
      throw new UsageError('rockpool pools backup takes POOL [on|off|repair]');
    return async (use: { readonly agent: AgentConnection; readonly terminal: Terminal }) => {
      const { agent, terminal } = use;
      const { pool = '' } = await sourceOf(agent, choice);
      if (word === 'repair') await act(agent, 'repairBackup', pool);
      else if (word !== undefined) await act(agent, 'setBackup', pool, word === 'on');
      const state = await agent.request(BACKUP.backup, { pool });
      if (json === true) return terminal.out(jsonLine({ event: 'backup', ...state }));
      const lines = [
        `The backup of ${state.pool.name} is ${state.isOn ? 'on' : 'off'}.`,
        EFFECTS.get(word ?? ''),
        state.trouble && ERRORS[state.trouble],
        state.isSaving && 'This device is adding to it. Keep its agent running.',
        state.waitsForKey && "This device can open all of it once another member's has come by.",
      ];
      for (const line of lines) if (line) terminal.out(plainLine(line));
    };
  },
};
