// `rockpool stun`: runs only the STUN server, on a machine with a public address, for a cluster whose nodes are behind NAT.

import { command, type Environment, readPort, UsageError } from '@rockpool/cli';
import { StunError, startStunServer } from '@rockpool/stun';
import { serveStunCounters } from '../health/stun-counters.ts';
import { textOf } from '../observability/log-format.ts';
import { type LogFormat, Problem, parseLogFormat } from '../setting-values.ts';

const DEFAULT_PORT = '3478';

export const stunCommand = command({
  name: 'stun',
  summary: 'runs only the STUN server',
  forms: ['[--port] [--tcp] [--share-port] [--no-batches] [--address --alternate-port]'],
  options: {
    port: { value: 'PORT', help: 'UDP port to listen on (default: 3478)', default: DEFAULT_PORT },
    tcp: { help: 'answers over TCP too', default: false },
    'share-port': {
      help: 'lets several processes with this option use the same port',
      default: false,
    },
    address: { value: 'A,B', help: 'IP addresses to listen on, separated by commas (else all)' },
    'alternate-port': {
      value: 'PORT',
      help: 'a second port: with two addresses, clients can test their NAT',
    },
    'no-batches': {
      help: 'receives and sends one datagram at a time, as on systems other than Linux',
      default: false,
    },
  },
  notes: 'Warnings are JSON lines, or text with ROCKPOOL_LOG_FORMAT=text.',
  async run({ env, terminal, stopped, options }) {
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
      const stopOffer = await serveStunCounters(env, server, logger);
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
});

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
