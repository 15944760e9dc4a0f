import type { DeviceView, MemberView, PoolView, Relaying, Report } from '@rockpool/client-core';
import t from 'tap';
import { reportInWords } from '../src/features/moderation/report-words.ts';
import { quotaOptions, stateInWords } from '../src/features/relaying/relaying-words.ts';
import { watchBattery } from '../src/platform/adapters/battery.ts';
import { errorToExplain } from '../src/ui/device-words.ts';
import { onlineFirst } from '../src/ui/presence.ts';
import { timeInWords } from '../src/ui/words.ts';

t.test('a battery is low with a fifth or less left, unless it is charging', async (t) => {
  const battery = { charging: false, level: 0.2 };
  const isLow = watchBattery({ getBattery: async () => battery });
  const refused = watchBattery({ getBattery: () => Promise.reject(new Error('not allowed')) });
  t.equal(isLow(), false, 'the browser has not answered yet');
  await new Promise(setImmediate);
  t.same([isLow(), refused(), watchBattery({})()], [true, false, false]);
  battery.charging = true;
  t.equal(isLow(), false);
  Object.assign(battery, { charging: false, level: 0.21 });
  t.equal(isLow(), false);
});

t.test('each pause of relaying has its reason, and any quota can be shown', async (t) => {
  const relaying: Relaying = { bytesPerDay: 1e9, usedBytes: 0, resetMs: 86_400_000, pairs: [] };
  t.match(stateInWords(relaying), 'Nobody is connected');
  t.match(stateInWords({ ...relaying, pause: 'usedUp' }), `until ${timeInWords(86_400_000)}`);
  t.match(stateInWords({ ...relaying, pause: 'metered' }), 'metered');
  t.match(stateInWords({ ...relaying, pause: 'battery' }), 'battery');
  const texts = quotaOptions(300e6).map(({ text }) => text);
  t.same(texts.slice(0, 4), ['Nothing (off)', '100 MB a day', '300 MB a day', '500 MB a day']);
});

t.test('a report offers only the step that this person may take', async (t) => {
  const person = { userId: 'b2', name: 'Ben', hue: 1 };
  const report: Report = { id: 'r', kind: 'forged', person, deviceId: 'd2', deviceName: 'Pi' };
  const words = (member: object) =>
    reportInWords(report, {
      members: [{ ...person, devices: [], ...member }],
    } as never as PoolView);
  t.match(words({ isRemovable: true }), {
    fault: 'A device of Ben (Pi) has signed a message in the name of another device.',
    step: { dialog: 'member/b2' },
  });
  t.match(words({ isRemovable: false }), { advice: /cannot remove/, step: undefined });
  t.match(words({ isMe: true }), { fault: /^Your device \(Pi\)/, step: { dialog: 'devices/d2' } });
});

t.test('a trouble that devices of one person share is explained once', async (t) => {
  const devices = (['noPath', 'noAnswer', 'noPath', undefined] as const).map(
    (code) => ({ error: code && { code } }) as DeviceView,
  );
  t.same(
    devices.map((device) => errorToExplain(device, devices)?.code),
    [undefined, 'noAnswer', 'noPath', undefined],
  );
});

t.test('this person stays among those who are online while no server answers', async (t) => {
  const members = [
    { name: 'Ada', online: false, devices: [] },
    { name: 'me', online: false, isMe: true, devices: [] },
    { name: 'Ben', online: true, devices: [{ kind: 'browser', path: 'relayed' }] },
  ] as never as MemberView[];
  t.same(
    onlineFirst(members).map(({ name }) => name),
    ['me', 'Ben', 'Ada'],
  );
});
