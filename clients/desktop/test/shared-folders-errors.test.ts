// A folder that needs its person says so by a notification.
import { renameSync } from 'node:fs';
import { VirtualTime } from '@rockpool/client-core/testing';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { errorsOf, type FolderError } from '../src/features/shared-folders/folder-errors.ts';
import { scanAndPublish } from '../src/features/shared-folders/folder-waits.ts';
import { DAY_MS } from '../src/features/shared-folders/limits.ts';
import { ERROR_LASTS_MS, ErrorNotifier } from '../src/features/tray/error-notifier.ts';
import { textsIn } from '../src/features/tray/texts.ts';
import type { TestDevice } from './kit/folder-devices.ts';
import { pair, taskOf } from './kit/folder-pair.ts';

const kindsOf = (it: TestDevice) => errorsOf(it.folders).map(({ kind }) => kind);
const has = (it: TestDevice, kinds: string) =>
  until(
    () => kindsOf(it).join(),
    () => kindsOf(it).join() === kinds,
  );

t.test('a pause, a full disk and a conflict are troubles, until they end', async (t) => {
  const photos = Array.from({ length: 12 }, (_, at) => [`photos/${at}`, `${at}`]);
  const { network, a, b } = await pair(t, { ...Object.fromEntries(photos), plan: 'plan' });
  t.strictSame(kindsOf(a), []);
  renameSync(a.at('photos'), `${a.root}.photos`);
  await has(a, 'stopped');
  await a.folder.resume('fetch');
  await network.agree();
  a.freeBytes = 0;
  b.write('film', 'film');
  await has(a, 'diskFull');
  a.freeBytes = undefined;
  await has(a, '');
  network.cut(a, b);
  for (const it of [a, b]) {
    it.write('plan', `by ${it.user[0]}`);
    await scanAndPublish(taskOf(it));
  }
  network.connect(a, b);
  await network.agree();
  t.strictSame([kindsOf(a), kindsOf(b)], [['conflicts'], ['conflicts']]);
});

t.test('days without another device are a trouble only with changes that it lacks', async (t) => {
  const { network, a, b } = await pair(t, { plan: 'plan' });
  network.cut(a, b);
  a.clockAheadMs = 4 * DAY_MS;
  t.strictSame(kindsOf(a), []);
  a.clockAheadMs = 2 * DAY_MS;
  a.write('plan', 'edited');
  await scanAndPublish(taskOf(a));
  t.strictSame(kindsOf(a), []);
  a.clockAheadMs = 4 * DAY_MS;
  t.strictSame(kindsOf(a), ['noSecondCopy']);
  network.connect(a, b);
  await network.agree();
  network.cut(a, b);
  t.strictSame(kindsOf(a), []);
});

t.test('a trouble that lasts is told once, again if it grows, and is withdrawn', async (t) => {
  const [time, events] = [new VirtualTime(), [] as string[]];
  const wishes = { notifies: false, showsText: true, texts: textsIn('en') };
  const notifier = new ErrorNotifier(
    time,
    {
      show: ({ title, body, place }) => events.push(`${title} | ${body} | ${place}`),
      close: () => events.push('closed'),
    },
    () => wishes,
  );
  const after = async (ms: number, ...counts: number[]) => {
    const error = { id: 'ab', name: 'Papers\u202e', kind: 'conflicts' } as const;
    notifier.update(counts.map((count): FolderError => ({ ...error, count })));
    await time.pass(ms);
    return events.splice(0);
  };
  const told = `${wishes.texts.conflicts} | /?dialog=shared-folders/ab`;
  t.strictSame([await after(1_000, 1), await after(ERROR_LASTS_MS)], [[], ['closed']]);
  t.strictSame(await after(ERROR_LASTS_MS, 2), [`Papers | ${told}`]);
  for (const count of [2, 1]) t.strictSame(await after(ERROR_LASTS_MS, count), []);
  wishes.showsText = false;
  t.strictSame(await after(ERROR_LASTS_MS, 2), [`Rockpool | ${told}`]);
  t.strictSame(await after(0), ['closed']);
});
