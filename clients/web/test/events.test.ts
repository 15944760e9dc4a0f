import { lineInWords, timeMsOf } from '@rockpool/client-core/events';
import t from 'tap';
import { csvOf } from '../src/features/events/csv.ts';
import { lineWords } from '../src/features/events/menu-texts.ts';
import { ownZone, startInEventZoneInWords, timesInWords } from '../src/features/events/texts.ts';
import { showMessage } from '../src/platform/service-worker/notifications.ts';
import { timeInWords } from '../src/ui/words.ts';

const TIMES = { start: '2027-03-27T19:00' };
const ZONE = 'Europe/Berlin';

t.test('a device whose zone has no name shows and plans events', async (t) => {
  // Intl calls these zones `Etc/Unknown` and nothing.
  for (const [system, utc, here] of [
    ['', '2027-03-27T19:00Z', /6:00|18:00/],
    ['XYZ-3', '2027-03-27T16:00Z', /9:00|21:00/],
  ] as const) {
    process.env['TZ'] = system;
    t.match(timesInWords(TIMES, ZONE), here);
    t.match(lineInWords(`📅 Sail · 2027-03-27 19:00 (${ZONE})`, lineWords()), here);
    t.match(startInEventZoneInWords(TIMES, ZONE), /7:00|19:00/);
    t.equal(timeMsOf(TIMES.start, ownZone()), Date.parse(utc));
  }
});

t.test('a notification has the time of its reader', async (t) => {
  process.env['TZ'] = 'America/New_York';
  Object.assign(globalThis, { Notification: class {} });
  const bodies: unknown[] = [];
  const worker = {
    getNotifications: async () => [],
    showNotification: async (_: string, options?: NotificationOptions) =>
      void bodies.push(options?.body),
  };
  const text = `🚫 Cancelled: Sail · 2027-03-20 01:30 (${ZONE}) · Pier 3`;
  const words = { text: '{author}: {text}', file: '', hidden: '' };
  const message = { kind: 'text', poolName: 'Club', author: 'Ada', text } as const;
  await showMessage(worker, {}, message, { showsText: true, words, eventLines: lineWords() });
  t.match(bodies, [/^Ada: Cancelled: Sail · Fri.*19.*(8|20):30/]);
  const poll = { ...message, text: `📅 Sail · 2027-03-20 01:30 (${ZONE})\n1. ✅ Yes\n2. ❔ Maybe` };
  await showMessage(worker, {}, poll, { showsText: true, words, eventLines: lineWords() });
  t.match(bodies[1], /^Ada: 📅 Sail · Fri.*19.*(8|20):30(\sPM)?$/);
});

t.test('names stay text in a spreadsheet', async (t) => {
  const names = ['=1+1', '+49 30', '-x', '@ada', '＝A1', 'Ann "A", Lee', 'Zoë'];
  t.equal(
    csvOf([names, [3, '']]),
    `\uFEFF"'=1+1","'+49 30","'-x","'@ada","'＝A1","Ann ""A"", Lee","Zoë"\r\n3,""\r\n`,
  );
});

t.test('times follow the zone of a device that travels', async (t) => {
  const summerMs = Date.parse('2027-07-01T09:28Z');
  const hours = ['Europe/Berlin', 'America/New_York', 'Africa/Lagos'].map((zone) => {
    process.env['TZ'] = zone;
    return Number.parseInt(timeInWords(summerMs), 10);
  });
  t.same(hours, [11, 5, 10]);
});
