// Builds the calendar events of one pool from their relations. A series collects answers for years, so answers are read
// on demand, a month at a time.

import { fromHex, toHex } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type {
  Aggregator,
  MessageWithRelations,
  Origin,
} from '../../pool/relations/aggregate-entry.ts';
import type { Relation } from '../../pool/relations/relations.ts';
import { relationKind } from '../../pool/relations/relations.ts';
import { messageOf } from '../../records/logs/expiring-relations.ts';
import type { Aggregations, Id, TextEntry } from '../../view/entries.ts';
import type { Poll } from '../polls/api.ts';
import type { DateChange, EventAnswer, EventDate, EventPlan, PlannedEvent } from './api.ts';
import { ANSWERS, type Schedule } from './api.ts';
import { parseEventLine, textOfLine } from './event-line.ts';
import { DATES_MAX, EDITS_REMEMBERED, END_CHECK_MS } from './limits.ts';
import {
  areValidTimes,
  cleanPlan,
  cutToRetention,
  isComing,
  lastDayOf,
  overMsOf,
  type Slot,
  slotsOf,
} from './schedule.ts';
import { clockMs, DAY_MS, dayOf, isValidLocalTime, timeMsOf } from './zones.ts';

/** An event's poll has these options. They are recognised by their emoji, so the words may be in any language. */
export const OPTIONS = ['✅ Yes', '❔ Maybe', '❌ No'] as const;

export type EventEntry = TextEntry & { readonly event: PlannedEvent; readonly poll: Poll };
/** The map's keys are user ids in hex. */
export type Answers = ReadonlyMap<Id, EventAnswer>;

const monthOf = (date: string) => date.slice(0, '2027-03'.length);

export class PoolEvents {
  readonly #openPool: OpenPool;
  readonly #kinds = relationKinds(
    () => this.nowMs,
    (id, date) => this.#loadedMonths.has(`${id}/${monthOf(date)}`),
  );
  /** The map has the months whose answers are in memory or being read. Each key is the event's id in hex and the month. */
  readonly #loadedMonths = new Map<string, Promise<void>>();
  /** Caches each series' dates. Every answer rebuilds its event, and computing a long series takes a millisecond. */
  readonly #slots = new Map<Id, { readonly basis: string; readonly slots: readonly Slot[] }>();
  #storedPolls: Promise<void> | undefined;
  #cancelCheck: (() => void) | undefined;
  #checked: readonly EventEntry[] | undefined;

  constructor(openPool: OpenPool) {
    this.#openPool = openPool;
  }

  get nowMs(): number {
    return this.#openPool.deps.session.nowMs();
  }

  readonly #isUpcoming = ({ event, isUnpermitted }: Aggregations) =>
    event !== undefined && !isUnpermitted && event.overMs > this.nowMs;

  get aggregator(): Aggregator {
    return {
      relations: Object.values(this.#kinds),
      fields: ['event', 'shortText'],
      followsMembers: true,
      aggregate: (message) => this.#aggregate(message),
      keeps: this.#isUpcoming,
    };
  }

  /** Returns the events that are not over. The array keeps its identity until the events change. */
  coming(): readonly EventEntry[] {
    this.#openPool.entries.aggregations.refresh();
    const coming = this.#openPool.entries.aggregations.kept(
      this.#isUpcoming,
    ) as readonly EventEntry[];
    if (coming !== this.#checked) this.#scheduleEndCheck(coming);
    return coming;
  }

  /** No record says that a date is over, so a timer advances each event to its next date. */
  #scheduleEndCheck(coming: readonly EventEntry[]): void {
    const { scope, entries, changed } = this.#openPool;
    this.#checked = coming;
    this.#cancelCheck?.();
    if (coming.length === 0) return;
    const endMs = Math.min(...coming.map(({ event }) => overMsOf(event.next, event.plan.zone)));
    this.#cancelCheck = scope.after(Math.min(endMs - this.nowMs, END_CHECK_MS), () => {
      if (endMs > this.nowMs) return this.#scheduleEndCheck(coming);
      entries.aggregations.outdateAll();
      changed();
    });
  }

  /** [CON-17] If the message is an event's poll, builds the event from the poll and its edits, changes and answers. */
  #aggregate({
    entry,
    origin,
    relations,
    aggregations: { poll },
    mayWrite,
  }: MessageWithRelations): Aggregations {
    const asked = poll && planInPoll(poll);
    if (asked === undefined || poll === undefined) return {};
    const byOrganizers = relations.filter((it) => it.isByOwner || it.user === entry.author.userId);
    const edits = byOrganizers.filter(this.#kinds.plan.has).filter(mayWrite);
    const changes = byOrganizers.filter(this.#kinds.change.has).filter(mayWrite);
    const edited = edits.at(-1)?.value ?? { plan: asked };
    const schedule = {
      ...edited,
      plan: cutToRetention(edited.plan, entry.timeMs, this.#openPool.rules.current.keptDays),
      firstDay: dayOf(asked.start),
      changes: Object.fromEntries(changes.map(({ value }) => [value.date, value.change])),
    };
    const { plan } = schedule;
    const slots = this.slots(entry.id, schedule);
    const coming = slots.filter((it) => isComing(it, plan.zone, this.nowMs));
    const slot = coming.find((it) => !it.isCancelled) ?? coming[0] ?? slots.at(-1);
    if (slot === undefined) return {};
    if (slot.date !== schedule.firstDay) this.#readSoon(origin.id, slot.date);
    const given = this.#answersIn(relations, poll, schedule).get(slot.date) ?? new Map();
    const answers = coming.length > 0 ? this.ofMembers(given) : given;
    const readers = this.readers(origin.written);
    const ends = byOrganizers.filter(({ kind }) => kind === 'pollEnd');
    const changedMs = Math.max(...[...edits, ...changes, ...ends].map(({ key }) => key.ms));
    const event: PlannedEvent = {
      ...schedule,
      next: {
        ...this.dateOf(slot, plan, poll, answers),
        people: this.#peopleIn(answers),
        unanswered: readers.filter((user) => !answers.has(user)),
      },
      overMs: overMsOf(coming.at(-1) ?? slot, plan.zone),
      isCancelled: poll.isClosed,
      hiddenFrom: this.#openPool.members.all().size - readers.length,
      mayChange: poll.mayClose,
      sequence: Math.max(0, Math.floor((changedMs - origin.key.ms) / 1_000)),
      revision: `${relations.length}/${relations.reduce((sum, { key }) => sum + key.seq, 0)}`,
    };
    const kind = event.next.isCancelled ? 'cancelled' : 'planned';
    return { event, shortText: textOfLine({ ...plan, start: slot.start, kind }) };
  }

  lastDayOf(zone: string, writtenMs: number): string | undefined {
    return lastDayOf(zone, writtenMs, this.#openPool.rules.current.keptDays);
  }

  slots(entryId: Id, schedule: Schedule): readonly Slot[] {
    if (schedule.plan.repeat === undefined) return slotsOf(schedule);
    const basis = JSON.stringify([schedule.plan, schedule.startDate, schedule.changes]);
    const known = this.#slots.get(entryId);
    const slots = known?.basis === basis ? known.slots : slotsOf(schedule);
    this.#slots.set(entryId, { basis, slots });
    return slots;
  }

  dateOf(slot: Slot, { zone }: EventPlan, { isClosed }: Poll, answers?: Answers): EventDate {
    const answer = answers?.get(this.#openPool.userId);
    return {
      ...slot,
      startMs: timeMsOf(slot.start, zone),
      isCancelled: slot.isCancelled || isClosed,
      ...(answer && { answer }),
    };
  }

  /** Returns the members who can see a message. */
  readers(written: Origin['written'] | undefined): readonly Id[] {
    const { members, authors, keeping } = this.#openPool;
    return [...members.all().keys()].filter(
      (user) => !written || !keeping.isHiddenFrom(authors.deviceOf(user) ?? '', written),
    );
  }

  /** Drops the answers of former members, because somebody who has left the pool will not attend. */
  ofMembers(answers: Answers | undefined): Answers {
    const members = this.#openPool.members.all();
    return new Map([...(answers ?? [])].filter(([user]) => members.has(user)));
  }

  #peopleIn(answers: Answers): PlannedEvent['next']['people'] {
    const who = (answer: EventAnswer) =>
      [...answers].flatMap(([user, it]) =>
        it === answer ? this.#openPool.people.person(user) : [],
      );
    return { yes: who('yes'), maybe: who('maybe'), no: who('no') };
  }

  /** [CON-19] Returns the answers keyed by `date`. The poll's votes are the answers for the first date. */
  #answersIn(relations: readonly Relation[], poll: Poll, { firstDay }: Schedule) {
    const byDate = new Map<string, Map<Id, EventAnswer>>();
    for (const { user, value } of relations.filter(this.#kinds.answer.has)) {
      const answers = byDate.get(value.date) ?? new Map<Id, EventAnswer>();
      byDate.set(value.date, answers);
      if (value.answer !== undefined) answers.set(user, value.answer);
    }
    const votes = ANSWERS.flatMap((answer, at) =>
      (poll.options[at]?.voters ?? []).map(({ userId }) => [userId, answer] as const),
    );
    return byDate.set(firstDay, new Map(votes));
  }

  /** Reads the answers for these dates of the event whose record id is `of`. The result is keyed by `date`. */
  async answers(
    { event, poll }: EventEntry,
    of: Uint8Array,
    slots: readonly Slot[],
  ): Promise<ReadonlyMap<string, Answers>> {
    const id = toHex(of);
    const later = slots.filter(({ date }) => date !== event.firstDay);
    await Promise.all(later.map(({ date }) => this.#readMonth(id, date)));
    return this.#answersIn(this.#openPool.entries.aggregations.relationsAbout(id), poll, event);
  }

  #readSoon(id: string, date: string): void {
    if (this.#loadedMonths.has(`${id}/${monthOf(date)}`)) return;
    const log = logOf(this.#openPool.deps.platform, 'events');
    log.spawn(this.#readMonth(id, date), 'The answers to an event were not read.');
  }

  #readMonth(id: string, date: string): Promise<void> {
    const key = `${id}/${monthOf(date)}`;
    const read = async () => {
      // This pause lets the month be added to `#loadedMonths` before the store is read, or else an answer that arrives in
      // between would be lost.
      await Promise.resolve();
      const { logs, entries, scope, changed } = this.#openPool;
      if (scope.isClosed) return;
      const records = await logs.messages.relationsTo(
        fromHex(id) ?? new Uint8Array(0),
        monthOf(date),
      );
      for (const record of records) entries.aggregations.addRecord(record);
      if (records.length > 0) changed();
    };
    const reading =
      this.#loadedMonths.get(key) ??
      read().catch((cause: unknown) => {
        this.#loadedMonths.delete(key);
        throw cause;
      });
    this.#loadedMonths.set(key, reading);
    return reading;
  }

  /**
   * Searches the stored polls for upcoming events that have no `event` relation. Other events are loaded at startup
   * through that relation.
   */
  readStoredPolls(): Promise<void> {
    const read = async () => {
      const { logs, entries } = this.#openPool;
      const polls = await logs.reader.readAt(await logs.reader.positionsOf('poll'));
      const ids = polls.flatMap((it) => messageOf(it) ?? []).map(toHex);
      const show = async (id: string) => {
        const entry = await entries.stored.withId(id);
        const line = entry?.kind === 'text' && parseEventLine(entry.text.split('\n')[0] ?? '');
        const isLacking = line && entries.find(entry.id) === undefined;
        if (isLacking && isComing(line, line.zone, this.nowMs)) await entries.stored.show(id);
      };
      await Promise.all(ids.map(show));
    };
    this.#storedPolls ??= read().catch((cause: unknown) => {
      this.#storedPolls = undefined;
      throw cause;
    });
    return this.#storedPolls;
  }
}

function relationKinds(nowMs: () => number, isWanted: (id: string, date: string) => boolean) {
  // `shownMs` is a local time without a zone, and may be only a day. A margin of three days covers any zone, any hour
  // of that day, and the length of an all-day event.
  const isAhead = (shownMs: number) => shownMs + 3 * DAY_MS > nowMs();
  return {
    plan: relationKind('event', {
      read({ date, ...body }): Pick<Schedule, 'plan' | 'startDate'> | undefined {
        const plan = date === undefined || isValidLocalTime(date) ? cleanPlan(body) : undefined;
        return plan && { plan, ...(date && { startDate: date }) };
      },
      kept: EDITS_REMEMBERED,
      fetchesMessage: ({ value: { plan } }) => {
        const { start, end = start, until = start } = plan;
        return isAhead(clockMs(until) + clockMs(end) - clockMs(start));
      },
    }),
    change: relationKind('eventDate', {
      read({ date, cancelled, start, end }): { date: string; change: DateChange } | undefined {
        const times = start === undefined ? undefined : { start, ...(end && { end }) };
        const change = { ...times, ...(cancelled === 1 && { isCancelled: true }) };
        return times === undefined || areValidTimes(times) ? { date, change } : undefined;
      },
      kept: DATES_MAX,
      subjectOf: ({ date }) => date,
      fetchesMessage: ({ value: { change } }) => isAhead(clockMs(change.end ?? change.start ?? '')),
    }),
    answer: relationKind('eventAnswer', {
      read: ({ of, date, answer }) => (isWanted(toHex(of), date) ? { date, answer } : undefined),
      kept: DATES_MAX,
      subjectOf: ({ date }) => date,
    }),
  };
}

/** Returns the plan in an event's poll, or undefined for any other poll. */
function planInPoll({ question, options, isMultiple }: Poll): EventPlan | undefined {
  const hasAnswers = options.map(({ text }) => text[0]).join() === OPTIONS.map(([it]) => it).join();
  const line = hasAnswers && !isMultiple ? parseEventLine(question) : undefined;
  if (line?.kind !== 'planned') return undefined;
  const { title, start, zone, place } = line;
  return { title, start, zone, ...(place && { place }) };
}
