// The dates of `pools invite --until`, as people and shops write them.
import t from 'tap';
import { parseUntil } from '../src/features/paid-access/access-end.ts';

process.env['TZ'] = 'Europe/Berlin';

t.test('a day lasts until its midnight, also when the clocks change', async (t) => {
  const read = (text: string) => new Date(parseUntil(text) ?? 0).toISOString();
  t.equal(read(' 2027-06-30 '), '2027-06-30T22:00:00.000Z');
  t.equal(read('2027-10-31'), '2027-10-31T23:00:00.000Z');
  t.equal(read('2028-02-29 18:00'), '2028-02-29T17:00:00.000Z');
  t.equal(read('2027-06-30T23:30:15.5-04:00'), '2027-07-01T03:30:15.500Z');
});

t.test('what is no date is refused, and not moved to another day', async (t) => {
  for (const text of [
    '',
    'June',
    '30.6.2027',
    '2027-6-3',
    '2027-06-31',
    '2027-02-29',
    '2027-13-01',
    '2027-06-30T25:00',
    '1969-01-01',
  ])
    t.equal(parseUntil(text), undefined, text);
});
