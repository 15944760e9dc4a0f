import type { DeviceView, Entry, MemberView, PoolView } from '@rockpool/client-core';
import t from 'tap';
import { alwaysOnInWords } from '../src/features/always-on/keepers.ts';
import { firstSyncInWords } from '../src/features/own-devices/first-sync-words.ts';
import { rowFacts } from '../src/shell/conversation/row-facts.ts';
import { isPresent } from '../src/ui/presence.ts';
import { lastSeenInWords } from '../src/ui/words.ts';

t.test('a new device names the devices and pools that it waits for', async (t) => {
  const devices = [
    { deviceId: 'a', kind: 'phone', online: false },
    { deviceId: 'b', kind: 'desktop', name: 'Desk', online: false },
    { deviceId: 'c', kind: 'anchor', online: true },
  ] as const;
  const pools = [
    { id: 'p', name: 'Zoo' },
    { id: 'q', name: 'Quiet Lagoon', hasInventedName: true },
  ];
  const of = (deviceIds: string, poolIds: string) =>
    firstSyncInWords({ deviceIds: [...deviceIds], poolIds: [...poolIds] }, devices, pools);
  t.equal(of('', ''), 'It asks the servers for your pools.');
  t.equal(of('ab', ''), 'To get your notes and settings, open Rockpool on your phone or Desk.');
  t.equal(of('abc', ''), 'Your notes and settings are coming from your always-on device.');
  t.match(of('a', 'pq'), 'your phone. The messages of “Zoo” and 1 more pool arrive when');
  t.match(of('', 'q'), /^The messages of 1 pool arrive/);
});

t.test('always-on devices that are online are named by their owners', async (t) => {
  const member = (name: string, kind: DeviceView['kind'], path: DeviceView['path']) => ({
    name,
    isMe: name === 'Me',
    devices: [{ deviceId: name, isThis: false, kind, path }],
  });
  const ben = member('Ben', 'anchor', 'direct');
  t.equal(
    alwaysOnInWords([member('Ada', 'anchor', 'offline'), member('Me', 'phone', 'direct')]),
    undefined,
  );
  t.match(alwaysOnInWords([ben]), /^Ben’s always-on device keeps .* It can read everything/);
  t.match(alwaysOnInWords([ben, member('Me', 'anchor', 'indirect')]), /^Your and Ben’s .* keep /);
});

t.test('a device was last seen at a time, or on an earlier date', async (t) => {
  const on = (day: number) => new Date(2026, 5, day, 12).getTime();
  t.match(lastSeenInWords(on(20), on(20)), /^last seen today, \d/);
  t.match(lastSeenInWords(on(19), on(20)), /^last seen yesterday, \d/);
  t.match(lastSeenInWords(on(17), on(20)), /^last seen [^,:]*17[^,:]*$/);
});

t.test('a note names its device, also after new keys, and says if that is gone', async (t) => {
  const devices = [{ deviceId: 'new', formerIds: ['old'], name: 'Desk', kind: 'desktop' }];
  const { of } = rowFacts({ members: [], entries: [] } as unknown as PoolView, devices as never);
  const nameOf = (deviceId: string) => of({ deviceId, author: {} } as Entry).deviceName;
  t.same(['new', 'old', 'lost'].map(nameOf), ['Desk', 'Desk', 'A former device']);
});

t.test('a person whose always-on device alone is online is not present', async (t) => {
  const anchor = { kind: 'anchor', path: 'direct' };
  const of = (...devices: object[]) => isPresent({ devices } as unknown as MemberView);
  t.equal(of(anchor, { kind: 'phone', path: 'offline' }), false);
  t.equal(of(anchor, { kind: 'phone', path: 'connecting' }), true);
});
