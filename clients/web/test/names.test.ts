import type { Me, PersonView, PoolView } from '@rockpool/client-core';
import { DISPLAY_NAME_BYTES_MAX } from '@rockpool/protocol';
import t from 'tap';
import { withDistinctNames } from '../src/ui/distinct-name.ts';
import { lacksEarlyMessages, lacksHistory } from '../src/ui/lacks-history.ts';
import { tooLongInWords } from '../src/ui/too-long.ts';

t.test('a name that is too long is reported with the number of letters that fit', async (t) => {
  t.equal(tooLongInWords('Александра Константиновна', DISPLAY_NAME_BYTES_MAX), undefined);
  t.equal(tooLongInWords('x'.repeat(64), 64), undefined);
  t.match(tooLongInWords('x'.repeat(65), 64), /65 letters, and 64 fit/);
  const long = 'Александра Константиновна Преображенская';
  t.match(tooLongInWords(long, DISPLAY_NAME_BYTES_MAX), /40 letters, and 33 fit/);
  t.match(tooLongInWords('👍'.repeat(20), 64), /20 letters, and 16 fit/);
});

t.test('people with the same name are found, regardless of capitals and spaces', async (t) => {
  const people = ['Swift Swallow', 'Ada', 'swift  swallow', 'Ben'].map((name, at): PersonView => {
    return { userId: `${at}`, name, hue: 0 };
  });
  t.same(
    withDistinctNames(people).map((person) => 'distinctName' in person),
    [true, false, true, false],
  );
});

t.test('a pool whose history is on other devices is distinguished from a new one', async (t) => {
  const device = { deviceId: 'd', kind: 'browser', isThis: true, path: 'direct' };
  const me = { userId: 'a', name: 'Ada', hue: 0, devices: [device] };
  const other = { ...device, deviceId: 'e', isThis: false, path: 'offline' };
  const pool = { entries: [], members: [me], hasInventedName: true } as unknown as PoolView;
  t.notOk(lacksHistory(pool), 'alone in a pool without a name');
  const elsewhere = [{ ...me, devices: [device, other] }] as unknown as PoolView['members'];
  t.ok(lacksHistory({ ...pool, members: elsewhere }));
  t.notOk(lacksHistory({ ...pool, members: elsewhere, hasInventedName: false }));
  const entries = [{ kind: 'text' }] as unknown as PoolView['entries'];
  t.notOk(lacksHistory({ ...pool, members: elsewhere, entries }));
});

t.test(
  'a new phone knows that a pool has messages which the mailbox no longer keeps',
  async (t) => {
    const day = (count: number) => count * 86_400_000;
    const me = { deviceId: 'd', devices: [{ deviceId: 'd', addedMs: day(100) }] } as unknown as Me;
    const lacks = (pool: object) =>
      lacksEarlyMessages({ createdMs: day(10), entries: [], ...pool } as unknown as PoolView, me);
    t.ok(lacks({}));
    t.ok(
      lacks({
        entries: [
          { kind: 'joined', timeMs: day(11) },
          { kind: 'text', timeMs: day(90) },
        ],
      }),
    );
    t.notOk(lacks({ entries: [{ kind: 'text', timeMs: day(20) }] }), 'they have come');
    t.notOk(lacks({ createdMs: day(80) }), 'the mailbox has all');
    t.notOk(lacks({ rules: { history: 'sinceJoining' } }), 'they are hidden from this person');
    t.notOk(lacks({ rules: { keptDays: 7 } }), 'they have expired');
  },
);
