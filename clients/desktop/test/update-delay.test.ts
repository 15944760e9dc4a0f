import type { ClientView, Entry, PoolView } from '@rockpool/client-core';
import { VirtualTime } from '@rockpool/client-core/testing';
import t from 'tap';
import type { Update } from '../src/agent/report-entries.ts';
import { UpdateDelay } from '../src/agent/update-delay.ts';

const invented = { userId: 'b', name: 'Modest Ocelot', hasInventedName: true };
const named = { userId: 'b', name: 'Ben' };

type Person = typeof invented | typeof named;

function viewOf(name: string, author: Person, isPoolNamed = true): ClientView {
  const entries = ['joined', 'text'].map((id) => ({ id, author }) as unknown as Entry);
  const pool = { id: 'p', name, members: [author], entries };
  return {
    pools: [{ ...pool, ...(isPoolNamed ? {} : { hasInventedName: true }) }],
  } as unknown as ClientView;
}

function updatesOf({ pools }: ClientView): readonly Update[] {
  const [pool] = pools as readonly [PoolView];
  return pool.entries.map((entry) => ({ kind: 'entry', pool, entry }));
}

const summaries = (updates: readonly Update[]) =>
  updates.map(({ pool, entry }) => `${pool.name}: ${entry.id} by ${entry.author.name}`);

t.test('news waits for the names of its pool and author, and keeps its order', (t) => {
  const delay = new UpdateDelay(new VirtualTime(), () => {});
  const first = viewOf('Mellow Strand', invented, false);
  const [joined, text] = updatesOf(first) as [Update, Update];
  t.same(delay.add(first, [joined]), []);
  t.same(delay.add(viewOf('Speed', invented), [text]), [], 'the person has no name yet');
  const last = viewOf('Speed', named);
  t.same(summaries(delay.add(last, [])), ['Speed: joined by Ben', 'Speed: text by Ben']);
  t.same(summaries(delay.add(last, updatesOf(last))).length, 2, 'no delay if the names are known');
  delay.stop();
  t.end();
});

t.test('after a delay, news has the invented name of a person who chose none', async (t) => {
  const time = new VirtualTime();
  const view = viewOf('Speed', invented);
  const later: string[] = [];
  const delay = new UpdateDelay(time, () => later.push(...summaries(delay.add(view, []))));
  t.same(delay.add(view, updatesOf(view).slice(0, 1)), []);
  await time.pass(60_000);
  t.same(later, ['Speed: joined by Modest Ocelot']);
  t.equal(delay.add(view, updatesOf(view).slice(1)).length, 1, 'later news is not delayed again');
  delay.stop();
});
