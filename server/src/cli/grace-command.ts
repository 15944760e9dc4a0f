// `rockpool grace`: shows, begins or ends the grace period, in which devices bring back changes that the cluster lost.

import { command, UsageError } from '@rockpool/cli';
import {
  askDismissLost,
  askGraceBegin,
  askGraceEnd,
  askStatus,
  ControlError,
} from '../control/control-client.ts';
import { lostChanges } from '../findings/next-step.ts';
import { GONE_BACK_PAGE } from '../phrases.ts';
import { graceLines, lostLine, readGrace } from './grace-period.ts';
import { startedNodeDirectory } from './wait-for-start.ts';

export const graceCommand = command({
  name: 'grace',
  summary: 'shows, begins or ends the grace period, in which devices bring back lost changes',
  forms: ['[--end] [--data]', '--begin [--hours] [--data]', '--dismiss [--data]'],
  options: {
    begin: {
      help: 'begins a period after the data of the nodes was put back from a copy; new changes are refused in it',
    },
    hours: { value: 'HOURS', help: 'with --begin: how long it lasts [24]' },
    end: { help: 'ends the period now: changes that no device has brought back yet are lost' },
    dismiss: {
      help: 'reports no more lost changes of the accounts and pools reported so far, until the nodes restart',
    },
    data: { value: 'DIR', help: 'the data directory of a running node (else ROCKPOOL_DATA)' },
  },
  async run(context) {
    const { terminal, options } = context;
    const { begin, end, dismiss, hours } = options;
    if ([begin, end, dismiss].filter(Boolean).length > 1)
      throw new UsageError('give only one of --begin, --end and --dismiss');
    if (hours !== undefined && !begin) throw new UsageError('--hours needs --begin');
    const lengthMs = readGrace(hours, '--hours');
    if (lengthMs === 0) throw new UsageError('--hours must be more than 0');
    const data = await startedNodeDirectory(
      context,
      options.data,
      begin || end ? 'ready' : 'answering',
    );
    try {
      if (begin) terminal.out(await beginPeriod(data, lengthMs));
      else if (end) terminal.out(await endPeriod(data));
      else if (dismiss) {
        await askDismissLost(data);
        terminal.out('The lost changes that were shown so far are not reported any more.');
      } else terminal.out(await stateText(data));
      return 0;
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
});

async function beginPeriod(data: string, lengthMs: number): Promise<string> {
  const { lost } = await askStatus(data);
  await askGraceBegin(data, lengthMs);
  const state = await stateText(data);
  return lost?.needsRestore
    ? `${state}\nSome changes will not come back this way. Only a restore brings them back (${GONE_BACK_PAGE}).`
    : state;
}

async function endPeriod(data: string): Promise<string> {
  const { ended = true } = await askGraceEnd(data);
  return ended
    ? 'The grace period is over. Accounts and pools accept changes again once their history is chosen.'
    : 'There is no grace period to end.';
}

async function stateText(data: string): Promise<string> {
  const status = await askStatus(data);
  const { grace, lost } = status;
  const lines = grace === undefined ? [] : graceLines(grace, Date.now());
  return [
    ...(lines.length === 0 ? ['No grace period: changes are accepted.'] : lines),
    ...(lost === undefined ? [] : [lostLine(lost), lostChanges(status)?.remedy]),
  ].join('\n');
}
