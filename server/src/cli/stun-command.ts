// `rockpool stun`: runs only the STUN server, on a machine with a public address, for a cluster whose nodes are behind NAT.

import {
  type CommandContext,
  type Environment,
  readOptions,
  readPort,
  type Subcommand,
  UsageError,
} from '@rockpool/cli';
import { StunError, startStunServer } from '@rockpool/stun';
import { offerStunCounters } from '../health/stun-counters.ts';
import { textOf } from '../observability/log-format.ts';
import { type LogFormat, Problem, parseLogFormat } from '../setting-values.ts';

const DEFAULT_PORT = '3478';

export const stunCommand: Subcommand = {
  name: 'stun',
  summary: 'runs only the STUN server',
  usage: [
    'rockpool stun [--port 3478] [--tcp] [--share-port] [--no-batches] [--address A,B --alternate-port 3479]',
    '',
    '  --tcp             answers over TCP too',
    '  --share-port      lets several processes with this option use the same port',
    '  --address         IP addresses to listen on, separated by commas (else all)',
    '  --alternate-port  a second port: with two addresses, clients can test their NAT',
    '  --no-batches      receives and sends one datagram at a time, as on systems other than Linux',
    '',
    'Warnings are JSON lines, or text with ROCKPOOL_LOG_FORMAT=text.',
  ].join('\n'),
  async run({ args, env, terminal, stopped }: CommandContext): Promise<number> {
    const options = readOptions(args, {
      port: { type: 'string', default: DEFAULT_PORT },
      tcp: { type: 'boolean', default: false },
      'share-port': { type: 'boolean', default: false },
      'no-batches': { type: 'boolean', default: false },
      address: { type: 'string' },
      'alternate-port': { type: 'string' },
    });
    const alternate = options['alternate-port'];
    const format = logFormatOf(env);
    const logger = {
      warn: (fields: object, message: string) =>
        terminal.error(warningLine(format, fields, message)),
    };
    try {
      const server = await startStunServer({
        port: readPort(options.port),
        tcp: options.tcp,
        sharePort: options['share-port'],
        batched: !options['no-batches'],
        ...(options.address === undefined ? {} : { addresses: options.address.split(',') }),
        ...(alternate === undefined ? {} : { alternatePort: readPort(alternate) }),
        logger,
      });
      const stopOffer = await offerStunCounters(env, server, logger);
      terminal.out(`STUN answers on port ${server.port} of ${server.addresses.join(', ')}`);
      await stopped;
      stopOffer();
      await server.close();
      return 0;
    } catch (error) {
      if (!(error instanceof StunError)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
};

function logFormatOf(env: Environment): LogFormat {
  const format = parseLogFormat(env['ROCKPOOL_LOG_FORMAT'] || 'json');
  if (format instanceof Problem) throw new UsageError(`ROCKPOOL_LOG_FORMAT ${format.words}`);
  return format;
}

function warningLine(format: LogFormat, fields: object, message: string): string {
  const now = new Date();
  const timestamp = now.toISOString();
  return format === 'text'
    ? textOf({ timestamp, level: 'warn', message, fields })
    : JSON.stringify({ level: 'warn', time: now.getTime(), timestamp, message, ...fields });
}
