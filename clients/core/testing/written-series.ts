// Writes weekly series with years of answers directly as rows of the store.

import type { Bytes, RecordHeader } from '@rockpool/protocol';
import { ANSWERS } from '../src/features/events/api.ts';
import { textOfLine } from '../src/features/events/event-line.ts';
import { OPTIONS } from '../src/features/events/pool-events.ts';
import { clockAt, DAY_MS, dayOf } from '../src/features/events/zones.ts';
import { textOfPoll } from '../src/features/polls/poll-text.ts';
import { WrittenLog } from './written-conversation.ts';

const WEEK_MS = 7 * DAY_MS;
const WEEKS_AHEAD = 52;
const WEEKS_ANSWERED_AHEAD = 8;

/** The first of the authors of `headers` plans the series, `weeks` before those. All answer for each date eight weeks ahead. */
export function* writtenSeries(headers: readonly RecordHeader[], count: number, weeks: number) {
  const [texts] = headers.slice(0, 1).map((it) => new WrittenLog(it, 'first'));
  const logs = headers.map((it) => new WrittenLog(it, 'second'));
  const [relations] = logs;
  if (texts === undefined || relations === undefined) return;
  const plannedMs = Math.min(...headers.map(({ ms }) => ms)) - weeks * WEEK_MS;
  const dayAt = (series: number, week: number) =>
    dayOf(clockAt(plannedMs + week * WEEK_MS + (2 * series + 1) * DAY_MS));
  const ids: Bytes[] = [];
  for (let series = 0; series < count; series++) {
    const plan = {
      ...{ title: `Training ${series}`, start: `${dayAt(series, 0)}T19:00`, zone: 'Europe/Berlin' },
      ...{ repeat: 'weekly', until: dayAt(series, weeks + WEEKS_AHEAD) },
    };
    const question = textOfLine({ ...plan, kind: 'planned' });
    const ms = plannedMs + 3 * series;
    const of = yield* texts.add('text', ms, { text: textOfPoll({ question, options: OPTIONS }) });
    yield* relations.add('poll', ms + 1, { of, multiple: 0 });
    yield* relations.add('event', ms + 2, { of, ...plan });
    ids.push(of);
  }
  for (let week = 1; week < weeks + WEEKS_ANSWERED_AHEAD; week++) {
    const ms = plannedMs + Math.max(week * 1_000, (week - WEEKS_ANSWERED_AHEAD) * WEEK_MS);
    for (const [at, log] of logs.entries()) {
      for (const [series, of] of ids.entries()) {
        const answer = ANSWERS[(at + week) % ANSWERS.length];
        yield* log.add('eventAnswer', ms + series, { of, date: dayAt(series, week), answer });
      }
    }
  }
  for (const log of [texts, ...logs]) yield* log.lengthRows();
}
