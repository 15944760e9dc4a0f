// Implements `rockpool messages` and `rockpool search`, which print stored messages. `rockpool messages` can then
// follow new events in the pools.

import { command, type Subcommand, UsageError } from '@rockpool/cli';
import type { MessageEvents } from '../../agent/message-events.ts';
import { loadEvents } from '../../agent/message-events.ts';
import type { PoolEvent } from '../../agent/pool-events.ts';
import type { AgentFeature } from '../../agent/running-features.ts';
import { eventInWords } from '../../cli/event-words.ts';
import { localTime } from '../../cli/local-time.ts';
import { AGENT_OPTIONS, EXIT_CODES, sourceOf, withAgent } from '../../cli/with-agent.ts';
import { jsonLine } from '../../platform/plain-text.ts';
import { readSince, SINCE_FORMS } from '../../platform/read-since.ts';
import type { FeedOptions } from './event-feed.ts';
import { LAST_MESSAGES, openFeed } from './requests.ts';
import { resumeFeed } from './resumed-feed.ts';

const NO_ID = ' '.repeat(8);
const RANGE_OPTIONS = {
  from: {
    value: 'POOL',
    help: 'only messages of this pool (see rockpool pools); me: of My devices',
  },
  since: {
    value: 'WHEN',
    help: `messages from this time on, or after this message; WHEN is one of ${SINCE_FORMS}`,
  },
  last: { value: 'N', help: `only the newest N (default without --since: ${LAST_MESSAGES})` },
} as const;

export const messagesCommand = (features: readonly AgentFeature[]): Subcommand =>
  command({
    name: 'messages',
    summary: 'prints the messages of your pools, with ids for reply and react',
    forms: ['[--from] [--since] [--last] [--follow]', '--resume [--from]'],
    about:
      'Prints the messages on this device, the oldest first: id, local time, pool, marks, author and text.',
    options: {
      ...RANGE_OPTIONS,
      follow: {
        help: 'then print new messages, edits, reactions and other events until interrupted',
      },
      resume: {
        value: 'NAME',
        help: 'follow from where the last command with this name stopped, and wait while the agent is away',
      },
      ...AGENT_OPTIONS,
    },
    notes: EXIT_CODES,
    run(context) {
      const { terminal, options } = context;
      const range = readRange(options.since, options.last);
      const { resume: name } = options;
      if (name !== undefined && (options.since ?? options.last) !== undefined)
        throw new UsageError('--resume goes with neither --since nor --last');
      const follow = options.follow === true || name !== undefined;
      return withAgent(context, options, async ({ agent, reconnect }) => {
        const events = await loadEvents(features);
        const source = await sourceOf(agent, options.from);
        const connections = { open: reconnect, release: (it: typeof agent) => it.close() };
        const feed = await (name === undefined
          ? openFeed(agent, { ...source, ...range, follow })
          : resumeFeed(agent, { ...source, name }, connections));
        if (follow) terminal.error('Following the messages (press Ctrl-C to stop).');
        let isEmpty = true;
        for await (const event of feed) {
          terminal.out(options.json === true ? jsonLine(event) : eventLine(event, events));
          isEmpty = false;
        }
        if (isEmpty) terminal.error('There are no such messages on this device.');
      });
    },
  });

export const searchCommand = (features: readonly AgentFeature[]): Subcommand =>
  command({
    name: 'search',
    summary: 'finds messages and files by their words',
    forms: ['WORD… [--from] [--since] [--last]'],
    about: 'Prints the messages on this device that contain all words, as rockpool messages does.',
    terms: { WORD: 'a part of a text or file name, in any case, with or without accents' },
    options: { ...RANGE_OPTIONS, ...AGENT_OPTIONS },
    notes: EXIT_CODES,
    run(context) {
      const { terminal, options, positionals } = context;
      const words = positionals.join(' ');
      if (words.trim() === '') throw new UsageError('rockpool search takes WORD…');
      const range = readRange(options.since, options.last);
      return withAgent(context, options, async ({ agent }) => {
        const events = await loadEvents(features);
        const source = await sourceOf(agent, options.from);
        let count = 0;
        for await (const event of await openFeed(agent, {
          ...source,
          ...range,
          words,
          follow: false,
        })) {
          terminal.out(options.json === true ? jsonLine(event) : eventLine(event, events));
          count += 1;
        }
        if (count === 0) terminal.error('There are no such messages on this device.');
        else if (count === range.last && options.last === undefined)
          terminal.error(`These are the newest ${count}. Add --since all for any older ones.`);
      });
    },
  });

function readRange(since: string | undefined, last: string | undefined): Partial<FeedOptions> {
  const start = since === undefined ? { last: LAST_MESSAGES } : readSince(since, Date.now());
  if (start === undefined) throw new UsageError(`--since takes ${SINCE_FORMS}`);
  if (last === undefined) return start;
  if (!/^\d{1,9}$/.test(last)) throw new UsageError('--last takes a number of messages');
  return { ...start, last: Number(last) };
}

/** Formats an event as one line. An event about a message shows the id and the time of that message. */
function eventLine(event: PoolEvent, events: readonly MessageEvents[]): string {
  const time = localTime(event.timeMs);
  return `${'shortId' in event ? event.shortId : NO_ID}  ${time}  ${eventInWords(event, events)}`;
}
