// `rockpool test-alert`: makes a running node send a test message to its webhook.

import { command } from '@rockpool/cli';
import { askTestAlert, ControlError } from '../control/control-client.ts';
import { startedNodeDirectory } from './wait-for-start.ts';

export const testAlertCommand = command({
  name: 'test-alert',
  summary: 'sends a test message to the webhook for alerts',
  forms: ['[--data]'],
  options: {
    data: { value: 'DIR', help: 'the data directory of a running node (else ROCKPOOL_DATA)' },
  },
  async run(context) {
    const { terminal, options } = context;
    try {
      const failure = await askTestAlert(
        await startedNodeDirectory(context, options.data, 'answering'),
      );
      if (failure === undefined) terminal.out('The webhook has accepted the message.');
      else terminal.error(`The message was not delivered: ${failure}.`);
      return failure === undefined ? 0 : 1;
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
});
