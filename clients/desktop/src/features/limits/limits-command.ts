// Implements `rockpool limits`, which shows and sets how fast and when this device transfers files.

import { command, parseSize, UsageError } from '@rockpool/cli';
import { bytesInWords } from '@rockpool/client-core/for-commands';
import type { AgentConnection } from '../../agent/control-client.ts';
import { AGENT_OPTIONS, EXIT_CODES, withAgent } from '../../cli/with-agent.ts';
import { jsonLine } from '../../platform/plain-text.ts';
import {
  type LimitSettings,
  type LimitsSummary,
  MINUTES_PER_DAY,
  NO_LIMITS,
  parseHours,
  RATE_MIN,
} from './limit-settings.ts';
import { LIMITS } from './requests.ts';

const NO_LIMIT = ['none', 'unlimited'];

export const limitsCommand = command({
  name: 'limits',
  summary: 'shows and sets how fast and when this device transfers files',
  forms: ['[--up] [--down] [--hours] [--metered] [--battery]'],
  about:
    'The limits hold for the files of pools, shared folders, links and nearby, not for messages. The agent remembers them.',
  options: {
    up: {
      value: 'RATE',
      help: 'bytes a second that it sends, such as 500KB or 2MB; none: no limit',
    },
    down: { value: 'RATE', help: 'the same for what it receives' },
    hours: {
      value: 'FROM-UNTIL',
      help: 'transfer only at these local times, such as 22:00-07:00; always: at any time',
    },
    metered: { value: 'pause|go', help: 'what to do on a network that costs money' },
    battery: { value: 'pause|go', help: 'what to do on a battery that has a fifth or less left' },
    ...AGENT_OPTIONS,
  },
  notes: EXIT_CODES,
  run(context) {
    const { options } = context;
    const { up, down, hours, metered, battery } = options;
    const changes = {
      ...(up !== undefined && { up: readRate('up', up) }),
      ...(down !== undefined && { down: readRate('down', down) }),
      ...(hours !== undefined && { hours: readHours(hours) }),
      ...(metered !== undefined && { pauseMetered: readPause('metered', metered) }),
      ...(battery !== undefined && { pauseBattery: readPause('battery', battery) }),
    };
    return withAgent(context, options, async ({ agent }) => {
      const summary = await agent.request(LIMITS.limits, { changes });
      context.terminal.out(options.json ? limitsAsJson(summary) : limitsInWords(summary));
    });
  },
});

/** If transfers are paused, prints the reason, so that the person knows why a command waits. */
export async function tellOfPause(agent: AgentConnection, tell: (line: string) => void) {
  const summary = await agent.request(LIMITS.limits, { changes: {} });
  const line = pauseInWords(summary);
  if (line === undefined) return;
  tell(summary.pause === 'tray' ? line : `${line} \`rockpool limits\` changes that.`);
}

function readRate(option: string, typed: string): number {
  const text = typed.trim().replace(/\s*\/\s*s$/i, '');
  if (NO_LIMIT.includes(text.toLowerCase())) return 0;
  const rate = parseSize(text);
  if (rate !== undefined && rate >= RATE_MIN) return Math.round(rate);
  throw new UsageError(`--${option} takes bytes a second from 50KB on, such as 2MB, or none`);
}

function readHours(typed: string): LimitSettings['hours'] {
  const hours = typed.trim().toLowerCase() === 'always' ? NO_LIMITS.hours : parseHours(typed);
  if (hours !== undefined) return hours;
  throw new UsageError('--hours takes two different times, such as 22:00-07:00, or always');
}

function readPause(option: string, typed: string): 0 | 1 {
  if (typed === 'pause' || typed === 'go') return typed === 'pause' ? 1 : 0;
  throw new UsageError(`--${option} takes pause or go`);
}

const timeInWords = (minute: number) =>
  [Math.floor(minute / 60), minute % 60].map((part) => `${part}`.padStart(2, '0')).join(':');

function hoursInWords([from, until]: LimitSettings['hours']): string {
  return until - from === MINUTES_PER_DAY ? 'always' : `${timeInWords(from)}-${timeInWords(until)}`;
}

function pauseInWords({ pause, hours: [from] }: LimitsSummary): string | undefined {
  const reasons = {
    hours: `until ${timeInWords(from)}`,
    metered: 'while the network is metered',
    battery: 'while the battery is low',
    tray: 'until you resume them in the menu of the tray icon',
  };
  return pause && `Transfers of files are paused ${reasons[pause]}.`;
}

function limitsInWords(summary: LimitsSummary): string {
  const rate = (bytes: number) => (bytes === 0 ? 'no limit' : `${bytesInWords(bytes)}/s`);
  return [
    `upload           ${rate(summary.up)}`,
    `download         ${rate(summary.down)}`,
    `hours            ${hoursInWords(summary.hours)}`,
    `metered network  ${summary.pauseMetered ? 'pause' : 'go'}`,
    `low battery      ${summary.pauseBattery ? 'pause' : 'go'}`,
    ...[pauseInWords(summary) ?? []].flat(),
  ].join('\n');
}

function limitsAsJson({ up, down, hours, pauseMetered, pauseBattery, pause }: LimitsSummary) {
  return jsonLine({
    event: 'limits',
    upBytesPerSecond: up || null,
    downBytesPerSecond: down || null,
    hours: hoursInWords(hours),
    metered: pauseMetered ? 'pause' : 'go',
    battery: pauseBattery ? 'pause' : 'go',
    pause,
  });
}
