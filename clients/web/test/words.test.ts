import { countInWords, type FileEntry } from '@rockpool/client-core';
import fc from 'fast-check';
import t from 'tap';
import { fileMenu, nextStep } from '../src/features/files/next-step.ts';
import {
  copyWords,
  hintWords,
  pathWords,
  transferWords,
} from '../src/features/files/transfer-words.ts';
import { t as ownPoolTexts } from '../src/features/own-devices/texts.ts';
import { directionOfLine } from '../src/platform/language/isolated.ts';
import {
  bytesInWords,
  countdownInWords,
  countdownMilestone,
  dayInWords,
  listInWords,
  secondsInWords,
} from '../src/ui/words.ts';

const UNITS = ['B', 'KB', 'MB', 'GB', 'TB'];

t.test('sizes have three digits at most, in decimal units', async (t) => {
  const expected = new Map([
    [0, '0 B'],
    [999, '999 B'],
    [1000, '1.0 KB'],
    [99_949, '99.9 KB'],
    [99_950, '100 KB'],
    [999_499, '999 KB'],
    [999_500, '1.0 MB'],
    [1_234_567, '1.2 MB'],
    [209_715_200, '210 MB'],
    [1_900_000_000_000, '1.9 TB'],
  ]);
  for (const [bytes, words] of expected) t.equal(bytesInWords(bytes), words);
});

t.test('a formatted size is accurate to 5 percent', async (t) => {
  fc.assert(
    fc.property(fc.integer({ min: 0, max: 900_000_000_000_000 }), (bytes) => {
      const [number = '', unit = ''] = bytesInWords(bytes).split(' ');
      const again = Number(number) * 1000 ** UNITS.indexOf(unit);
      return number.length <= 4 && Math.abs(again - bytes) <= bytes / 20;
    }),
  );
  t.pass();
});

t.test('time left never reads 0 s, 60 s or 60 min', async (t) => {
  t.equal(secondsInWords(0.2), '1 s left');
  t.equal(secondsInWords(59.4), '59 s left');
  t.equal(secondsInWords(59.7), '1 min left');
  t.equal(secondsInWords(3560), '59 min left');
  t.equal(secondsInWords(3590), '1 h left');
  t.equal(secondsInWords(7300), '2 h left');
});

t.test('a countdown shows seconds and never goes below zero', async (t) => {
  t.equal(countdownInWords(120_000), '2:00');
  t.equal(countdownInWords(60_001), '1:01');
  t.equal(countdownInWords(8_400), '0:09');
  t.equal(countdownInWords(-5), '0:00');
});

t.test('a countdown of two minutes is announced three times', async (t) => {
  const said = new Set<string>();
  for (let leftMs = 120_000; leftMs >= 0; leftMs -= 1000) said.add(countdownMilestone(leftMs));
  t.same([...said].slice(0, 1), ['']);
  t.equal(said.size - 1, 3);
});

t.test('days are calendar days, not periods of 24 hours', async (t) => {
  const nowMs = new Date(2026, 6, 15, 0, 30).getTime();
  t.equal(dayInWords(new Date(2026, 6, 15, 0, 5).getTime(), nowMs), 'Today');
  t.equal(dayInWords(new Date(2026, 6, 14, 23, 55).getTime(), nowMs), 'Yesterday');
  t.match(dayInWords(new Date(2026, 6, 13, 23, 55).getTime(), nowMs), /13/);
  t.notMatch(dayInWords(new Date(2026, 2, 13).getTime(), nowMs), /2026/);
  t.match(dayInWords(new Date(2025, 6, 13).getTime(), nowMs), /2025/);
});

t.test('a count of one uses the singular', async (t) => {
  t.equal(countInWords(1, 'member', 'members'), '1 member');
  t.equal(countInWords(0, 'member', 'members'), '0 members');
});

t.test('a file shows the state of its transfer', async (t) => {
  const receiving = { state: 'receiving', bytesHeld: 88_000_000 } as const;
  t.equal(transferWords(file({ ...receiving })), '88.0 MB of 210 MB');
  t.equal(
    transferWords(file({ ...receiving, bytesPerSecond: 11_400_000, secondsLeft: 11 })),
    '88.0 MB of 210 MB · 11.4 MB/s · 11 s left',
  );
  t.match(transferWords(file({ state: 'waiting' })), /^Arrives as soon as a device/);
  t.equal(transferWords(file({ state: 'waiting', onRequest: true })), 'Download 210 MB?');
  const queued = file({ state: 'waiting', queued: true });
  t.equal(transferWords(queued), 'Waiting for other downloads');
  t.equal(transferWords(file({ state: 'failed' })), 'The download has failed');
  t.match(transferWords(file({ state: 'failed', failure: 'STORE_FULL' })), /device is full/);
  t.equal(transferWords(file({ state: 'waiting' }), true), 'Arrives from the mailbox');
  t.equal(transferWords(file({ state: 'complete' })), '');
  t.match(copyWords(file({ state: 'complete' })), /checked block by block/);
});

t.test('the card offers one step, and the menu those that fit beside it', async (t) => {
  const offered = (transfer: Partial<FileEntry['transfer']>) => {
    const menu = Object.entries(fileMenu(file(transfer))).filter(([, isOffered]) => isOffered);
    return [nextStep(file(transfer)), ...menu.map(([action]) => action)].join(' ');
  };
  const asked = { state: 'waiting', onRequest: true, bytesHeld: 0 } as const;
  t.equal(offered(asked), 'download keep');
  t.equal(offered({ state: 'receiving' }), 'pause cancelDownload keep');
  t.equal(offered({ ...asked, isPaused: true, bytesHeld: 1 }), 'continue cancelDownload keep');
  t.equal(offered({ state: 'failed' }), 'retry cancelDownload keep');
  t.equal(offered({ state: 'complete', isKept: true }), 'save unkeep deleteHere');
  t.equal(offered({ state: 'complete', isUnsent: true }), 'save keep');
  t.equal(offered({ state: 'complete', isOriginal: true }), 'save');
});

t.test('the question before a download says who has the file', async (t) => {
  const asked = { state: 'waiting', onRequest: true } as const;
  t.equal(hintWords(file({ ...asked, peopleOnline: 2 })), '2 people online have all of it');
  t.match(hintWords(file(asked)), /^Nobody who is online has all of it/);
  t.match(hintWords(file({ ...asked, isOriginalLost: true })), /Attach it again/);
  t.match(hintWords(file({ ...asked, lacksSpace: true })), /this device is almost full/);
  t.match(
    hintWords({ ...file({ withoutSpace: ['Ben'] }), mine: true }),
    /space on a device of Ben/,
  );
});

t.test('a file of this person shows how much others have received', async (t) => {
  const own = (transfer: Partial<FileEntry['transfer']>) =>
    copyWords({ ...file({ state: 'complete', ...transfer }), mine: true });
  t.equal(own({}), 'On this device');
  const bytesSent = 1_000_000;
  t.equal(own({ bytesSent, bytesPerSecond: 9 }), 'Sending · 1.0 MB of 210 MB');
  t.match(own({ bytesSent }), /^1\.0 MB of 210 MB sent; continues when/, 'the other side has gone');
  t.equal(own({ bytesSent: 1, completeOn: 2 }), 'On 1 other device');
  t.equal(own({ bytesSent: 210_000_000 }), 'Sent', 'to a device that has left the pool');
  t.equal(own({ delivery: { devices: 1, bytes: 210_000_000 } }), 'Sent', 'after a reload');
  t.equal(own({ completeOn: 4 }), 'On 3 other devices');
});

t.test('a path is shown only after a transfer, with the bytes through the server', async (t) => {
  const otter = { sources: ['Calm Otter'] };
  t.equal(pathWords(file({})), undefined);
  t.match(pathWords(file(otter), true), /^direct between your devices · /);
  t.equal(pathWords(file(otter)), 'direct from Calm Otter · 0 bytes through the server');
  t.equal(
    pathWords({ ...file({ sources: ['Calm Otter', 'Brave Puffin'] }), mine: true }),
    'direct to Calm Otter, Brave Puffin · 0 bytes through the server',
  );
  t.equal(
    pathWords({ ...file({ sources: ['Calm Otter', 'Brave Puffin'] }), mine: true }, false, 'd2'),
    'direct from your other device, Brave Puffin · 0 bytes through the server',
    'a file that the person sent from another device came here',
  );
  t.match(
    pathWords(file({ ...otter, bytesThroughServer: 1_234_567 })),
    /^from Calm Otter · 1\.2 MB through/,
  );
  t.equal(
    pathWords(file({ ...otter, isThroughMember: true })),
    'from Calm Otter, through a member’s device · 0 bytes through the server',
  );
});

function file(transfer: Partial<FileEntry['transfer']>): FileEntry {
  return {
    id: 'e1',
    kind: 'file',
    author: { userId: 'a1', name: 'Calm Otter', hue: 172 },
    deviceId: 'd1',
    mine: false,
    timeMs: 0,
    heldByOthers: 0,
    name: 'harbour-film.mp4',
    size: 209_715_200,
    mediaType: 'video/mp4',
    transfer: {
      state: 'complete',
      bytesHeld: 0,
      bytesPerSecond: 0,
      sources: [],
      bytesThroughServer: 0,
      delivery: { devices: 0, bytes: 0 },
      completeOn: 1,
      bytesSent: 0,
      ...transfer,
    },
  };
}

t.test('a name that runs from right to left is isolated in texts and lists', async (t) => {
  t.equal(ownPoolTexts('from', { names: 'ليلى' }), 'From \u2068ليلى\u2069');
  t.equal(ownPoolTexts('from', { names: 'Ada' }), 'From Ada');
  t.equal(listInWords(['ليلى', 'דן', 'Ada']), '\u2068ليلى\u2069, \u2068דן\u2069 and Ada');
});

t.test('an isolated name does not turn its line around', async (t) => {
  t.equal(directionOfLine('\u2068ليلى\u2069 joined'), 'ltr');
  t.equal(directionOfLine('\u2068ليلى\u2069: \u2068مرحبا\u2069'), 'auto');
  t.equal(directionOfLine('مرحبا Ada'), 'auto');
});
