// Builds the lists that are derived from events and their answers: the upcoming dates, and who has answered what.

import type { OpenPool } from '../../pool/open-pool.ts';
import type { Attendance, DateList, EventAnswer, ListedDate } from './api.ts';
import type { EventEntry, PoolEvents } from './pool-events.ts';
import { earlierSlots, isComing } from './schedule.ts';
import { timeMsOf } from './zones.ts';

export async function listDates(
  openPool: OpenPool,
  events: PoolEvents,
  limit: number,
): Promise<DateList> {
  await events.readStoredPolls();
  const shown = events.coming().filter(({ author }) => !openPool.ignored.isBlocked(author.userId));
  const running = shown.filter(({ event }) => !event.isCancelled);
  const isPostedAgain = ({ event: { plan, next } }: EventEntry) =>
    running.some(
      ({ id, event }) =>
        event.plan.title === plan.title &&
        events.slots(id, event).some(({ start }) => start === next.start),
    );
  const all = shown.flatMap((entry) => {
    const { plan, isCancelled } = entry.event;
    if (isCancelled && isPostedAgain(entry)) return [];
    const slots = events.slots(entry.id, entry.event);
    // A cancelled series keeps one row in the list, so that people see what has become of it.
    return slots
      .filter((slot) => isComing(slot, plan.zone, events.nowMs))
      .slice(0, isCancelled ? 1 : limit + 1)
      .map((slot) => ({ entry, slot, startMs: timeMsOf(slot.start, plan.zone) }));
  });
  const listed = all.sort((a, b) => a.startMs - b.startMs).slice(0, limit);
  const byEvent = [...Map.groupBy(listed, ({ entry }) => entry)].map(async ([entry, own]) => {
    const record = await openPool.record(entry.id);
    if (record === undefined) return [];
    const slots = own.map(({ slot }) => slot);
    const byDate = await events.answers(entry, record.id, slots);
    const readers = events.readers(record.header);
    const { title, zone, place } = entry.event.plan;
    return slots.map((slot): ListedDate => {
      const answers = byDate.get(slot.date);
      const given = [...events.ofMembers(answers).values()];
      const count = (answer: EventAnswer) => given.filter((it) => it === answer).length;
      const unanswered = readers.filter((user) => !answers?.has(user)).length;
      return {
        ...{ entryId: entry.id, title, zone, ...(place && { place }) },
        ...events.dateOf(slot, entry.event.plan, entry.poll, answers),
        counts: { yes: count('yes'), maybe: count('maybe'), no: count('no'), unanswered },
      };
    });
  });
  const dates = (await Promise.all(byEvent)).flat().sort((a, b) => a.startMs - b.startMs);
  return { dates, hasMore: all.length > limit };
}

export async function attendanceOf(
  openPool: OpenPool,
  events: PoolEvents,
  entry: EventEntry,
  of: Uint8Array,
): Promise<Attendance> {
  const { event, poll } = entry;
  const { zone } = event.plan;
  // Nothing changes an event after it is cancelled, so `sequence` gives the time of the cancellation.
  const endMs = entry.timeMs + event.sequence * 1_000;
  const earlier = earlierSlots(event).filter((it) => !isComing(it, zone, events.nowMs));
  const held = [...earlier, ...events.slots(entry.id, event)].filter(
    ({ start, isCancelled }) =>
      !isCancelled &&
      start <= event.next.start &&
      (!event.isCancelled || timeMsOf(start, zone) < endMs),
  );
  const byDate = await events.answers(entry, of, held);
  // If an edit has moved the series' start, the dates before it may never have taken place. They are listed only if
  // somebody has answered for them.
  const slots = held.filter((it) => !earlier.includes(it) || byDate.get(it.date)?.size);
  const columns = slots.map(({ date }) => byDate.get(date));
  const users = new Set([
    ...openPool.members.all().keys(),
    ...columns.flatMap((answers) => [...(answers?.keys() ?? [])]),
  ]);
  const people = [...users].map((user) => ({
    person: openPool.people.person(user),
    answers: columns.map((answers) => answers?.get(user) ?? null),
  }));
  return {
    dates: slots.map((slot, at) => events.dateOf(slot, event.plan, poll, columns[at])),
    people: people.sort((a, b) => a.person.name.localeCompare(b.person.name)),
  };
}
