// `rockpool grace`: the grace period after a restore or recovery, in which devices bring back changes that the cluster lost.

import { command } from '@rockpool/cli';
import { askGraceEnd, askStatus, ControlError } from '../control/control-client.ts';
import { graceLines } from './grace-period.ts';
import { startedNodeDirectory } from './wait-for-start.ts';

export const graceCommand = command({
  name: 'grace',
  summary:
    'shows or ends the grace period after a restore, in which devices bring back lost changes',
  forms: ['[--end] [--data]'],
  options: {
    end: { help: 'ends the period now: changes that no device has brought back yet are lost' },
    data: { value: 'DIR', help: 'the data directory of a running node (else ROCKPOOL_DATA)' },
  },
  async run(context) {
    const { terminal, options } = context;
    const data = await startedNodeDirectory(
      context,
      options.data,
      options.end ? 'ready' : 'answering',
    );
    try {
      if (options.end === true) {
        const { ended = true } = await askGraceEnd(data);
        terminal.out(
          ended
            ? 'The grace period is over. Accounts and pools accept changes again once their history is chosen.'
            : 'There is no grace period to end.',
        );
        return 0;
      }
      const { grace } = await askStatus(data);
      const lines = grace === undefined ? [] : graceLines(grace, Date.now());
      terminal.out(
        lines.length === 0 ? 'No grace period: changes are accepted.' : lines.join('\n'),
      );
      return 0;
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
});
