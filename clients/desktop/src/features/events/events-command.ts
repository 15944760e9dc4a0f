// `rockpool events`: plans an event or a series, lists the coming dates, and sends the person's answer for a date.

import { command, UsageError } from '@rockpool/cli';
import type { EventPlan, ListedDate } from '@rockpool/client-core';
import { isDay, localTimeIn } from '@rockpool/client-core/events';
import { timeZone } from '@rockpool/client-core/updates';
import { act } from '../../agent/act.ts';
import { AGENT } from '../../agent/agent-requests.ts';
import { shortMessageId } from '../../agent/find-messages.ts';
import { textTable } from '../../cli/text-table.ts';
import { AGENT_OPTIONS, EXIT_CODES, sourceOf, withAgent } from '../../cli/with-agent.ts';
import { jsonLine } from '../../platform/plain-text.ts';

export const eventsCommand = command({
  name: 'events',
  summary: 'plans events, lists their coming dates, and answers them',
  forms: [
    'plan TITLE START --to [--end] [--zone] [--place] [--notes] [--repeat] [--until]',
    'list --to',
    'answer ID ANSWER [--date] [--to]',
    'cancel|remind ID [--to]',
  ],
  terms: {
    plan: 'plans an event or a series',
    list: 'prints the next 100 dates of a pool, in the time of this computer',
    answer: 'replaces your answer for the next date',
    cancel: 'cancels all dates for good; for the person who has planned it, and for owners',
    remind: 'notifies those who have not answered for the next date; for the same people',
    START: 'a time such as 2027-03-27T19:00, or a day alone for all day',
    ID: 'the id of an event, as list prints it',
    ANSWER: 'yes, maybe, no, or none to take it back',
  },
  options: {
    to: { value: 'POOL', help: 'the pool; with an ID, look for the event only in this pool' },
    end: { value: 'END', help: 'the end, in the form of START' },
    zone: {
      value: 'ZONE',
      help: 'the time zone, such as Europe/Berlin; by default that of this computer',
    },
    place: { value: 'TEXT', help: 'a place or a link' },
    notes: { value: 'TEXT', help: 'further words below the place' },
    repeat: { value: 'HOW', help: 'weekly or monthly; needs --until' },
    until: { value: 'DAY', help: 'the last day of the series' },
    date: { value: 'DAY', help: 'answer for this date of a series, as list prints it' },
    ...AGENT_OPTIONS,
  },
  notes: EXIT_CODES,
  run(context) {
    const { options, terminal } = context;
    const [action, first = '', second = ''] = context.action('');
    const needsPool = action === 'plan' || action === 'list';
    if (needsPool && options.to === undefined) throw new UsageError('--to POOL is missing');
    const plan = action === 'plan' ? planOf(first, second, options) : undefined;
    const answer = action === 'answer' ? oneOf(second, ['yes', 'maybe', 'no', 'none']) : undefined;
    return withAgent(context, options, async ({ agent }) => {
      const { pool = '' } = await sourceOf(agent, options.to);
      const message = plan ? (await act(agent, 'planEvent', pool, plan)).entry : first;
      const found =
        action === 'list'
          ? undefined
          : await agent.request(AGENT.message, { message, ...(pool && { pool }) });
      const [poolId, entry] = [found?.pool.id ?? pool, found?.entry ?? ''];
      if (answer) await act(agent, 'answerEvent', poolId, entry, answer, options.date);
      if (action === 'cancel') await act(agent, 'cancelEvent', poolId, entry);
      if (action === 'remind') await act(agent, 'remindOfEvent', poolId, entry);
      if (found && options.json) {
        const now = await agent.request(AGENT.message, { message: entry, pool: poolId });
        const { shortId } = now;
        return terminal.out(
          jsonLine({ event: 'planned', pool: now.pool, entry, shortId, plan: now.plan }),
        );
      }
      const { dates } = await act(agent, 'listEvents', poolId);
      const shown = dates.filter(({ entryId }) => !found || entryId === entry);
      if (options.json) for (const date of shown) terminal.out(dateAsJson(date));
      else if (shown.length > 0) terminal.out(datesInWords(shown));
      else terminal.out(found ? found.shortId : 'No event is planned.');
    });
  },
});

function oneOf<const Word extends string>(typed: string, words: readonly Word[]): Word {
  const word = words.find((it) => it === typed);
  if (word === undefined) throw new UsageError(`"${typed}" must be one of: ${words.join(', ')}`);
  return word;
}

type Given = 'end' | 'zone' | 'place' | 'notes' | 'repeat' | 'until';

function planOf(
  title: string,
  start: string,
  given: { readonly [Name in Given]?: string | undefined },
): EventPlan {
  const { zone = timeZone(), end = '', place = '', notes = '', until = '', repeat } = given;
  const series = repeat !== undefined && { repeat: oneOf(repeat, ['weekly', 'monthly']) };
  return { title, start, end, zone, place, notes, until, ...series };
}

function dateAsJson({ entryId, ...date }: ListedDate): string {
  return jsonLine({ event: 'date', entry: entryId, shortId: shortMessageId(entryId), ...date });
}

function datesInWords(dates: readonly ListedDate[]): string {
  const zone = timeZone();
  const rows = dates.map(({ entryId, date, start, startMs, title, counts, ...state }) => [
    ...[shortMessageId(entryId), date],
    isDay(start) ? start : localTimeIn(startMs, zone).replace('T', ' '),
    ...[title, state.isCancelled ? 'cancelled' : (state.answer ?? '')],
    ...[counts.yes, counts.maybe, counts.no, counts.unanswered].map(String),
  ]);
  return textTable(['id', 'date', 'starts', 'title', 'you', 'yes', 'maybe', 'no', 'open'], rows);
}
