import fc from 'fast-check';
import t from 'tap';
import { readSince } from '../src/platform/read-since.ts';

process.env['TZ'] = 'Europe/Berlin';
const NOW_MS = Date.parse('2026-12-26T12:00Z');

t.test('times are read as people type them, in their own zone', async (t) => {
  const cases = {
    '90s': '2026-12-26T11:58:30Z',
    '30m': '2026-12-26T11:30Z',
    ' 2H ': '2026-12-26T10:00Z',
    '3 days ago': '2026-12-23T12:00Z',
    '1w': '2026-12-19T12:00Z',
    '999999w': '1970-01-01T00:00Z',
    all: '1970-01-01T00:00Z',
    today: '2026-12-25T23:00Z',
    yesterday: '2026-12-24T23:00Z',
    '2026-07-01': '2026-06-30T22:00Z',
    '2026-12-01 18:30': '2026-12-01T17:30Z',
    '2026-12-01T18:30:15.250Z': '2026-12-01T18:30:15.250Z',
    '2026-12-01T18:30-05:00': '2026-12-01T23:30Z',
    [NOW_MS]: '2026-12-26T12:00Z',
  };
  for (const [typed, time] of Object.entries(cases))
    t.same(readSince(typed, NOW_MS), { sinceMs: Date.parse(time) }, typed);
});

t.test('an id is not taken for a number of days, and other texts are refused', async (t) => {
  t.same(readSince('1234567D', NOW_MS), { after: '1234567d' });
  for (const typed of ['', '2', '-2h', '2 months', '2026-02-30', '2026-12-01T25:00', '1/12/2026'])
    t.equal(readSince(typed, NOW_MS), undefined, typed);
  fc.assert(fc.property(fc.string(), (typed) => (readSince(typed, NOW_MS)?.sinceMs ?? 0) >= 0));
});
