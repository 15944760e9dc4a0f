import type { Me, OwnDeviceView } from '@rockpool/client-core';
import t from 'tap';
import {
  hasOnlyOnePasskey,
  lostQuestion,
  newlySilent,
  silentSinceMs,
} from '../src/features/account/lost-devices.ts';

const day = (days: number) => days * 24 * 3600 * 1000;

function device(
  deviceId: string,
  addedDay: number,
  more: Partial<OwnDeviceView> = {},
): OwnDeviceView {
  const isThis = deviceId === 'this';
  const times = { addedMs: day(addedDay), expiryMs: day(addedDay + 730) };
  return { deviceId, kind: 'browser', isThis, online: isThis, ...times, ...more };
}

function account(...devices: OwnDeviceView[]): Me {
  const passkeys = [{ passkeyId: '01', rpId: 'localhost', addedMs: 0 }];
  const person = { userId: 'u', accountId: 'a', name: 'Ada', hue: 0, hidesAddress: false };
  return { ...person, deviceId: 'this', devices, passkeys };
}

/** A browser that opens the page on the given days, and remembers what the notes would. */
function browser() {
  const rows = new Map<string, string>();
  const storage = { getItem: (key: string) => rows.get(key) ?? null };
  return (me: Me, today: number, answer?: 'keep') => {
    for (const row of newlySilent(me, storage, day(today))) rows.set(...row);
    const question = lostQuestion(me, storage, day(today));
    if (answer) for (const row of question?.kept ?? []) rows.set(...row);
    return question && `${question.reason} ${question.devices.map((it) => it.deviceId)}`;
  };
}

t.test('only an account with one passkey and no paper key lacks a second way', async (t) => {
  const me = account();
  t.equal(hasOnlyOnePasskey(me), true);
  t.equal(hasOnlyOnePasskey({ ...me, paperKeyMs: 0 }), false);
  t.equal(hasOnlyOnePasskey({ ...me, passkeys: [], paperKeyMs: 0 }), false);
  t.equal(hasOnlyOnePasskey({ ...me, passkeys: [...me.passkeys, ...me.passkeys] }), false);
});

t.test('a device is silent 90 days after it was last heard of', async (t) => {
  const since = (other: OwnDeviceView, today: number) =>
    silentSinceMs(account(device('this', 200), other), other, day(today));
  t.equal(since(device('old', 0, { lastSeenMs: day(150) }), 239), undefined);
  t.equal(since(device('old', 0, { lastSeenMs: day(150) }), 240), day(150));
  t.equal(since(device('old', 0), 289), undefined, 'a new device has had no chance to hear');
  t.equal(since(device('old', 0), 290), day(200));
  t.equal(since(device('later', 250), 339), undefined);
  t.equal(since(device('old', 0, { online: true }), 900), undefined);
});

t.test('whoever returns after months is asked only about devices that stay silent', async (t) => {
  const visit = browser();
  const heard = (phoneDay: number) => ({
    ...account(
      device('this', 0),
      device('phone', 0, { lastSeenMs: day(phoneDay) }),
      device('lost', 0),
    ),
    expiredDevices: [device('this before', 0, { isExpired: true })],
  });
  t.equal(visit(heard(1), 330), undefined);
  t.equal(visit(heard(331), 336), undefined);
  t.equal(visit(heard(331), 337, 'keep'), 'silent lost');
  t.equal(visit(heard(331), 500), undefined, 'the next pause has its own week');
  t.equal(visit(heard(331), 507), 'silent phone');
  t.equal(visit(heard(331), 702), 'silent phone,lost', 'an answer lasts a year');
});

t.test('a new phone asks once about the phone before it', async (t) => {
  const phone = (id: string, added: number, lastSeen = 99) =>
    device(id, added, { kind: 'phone', lastSeenMs: day(lastSeen) });
  const others = [
    phone('later', 101, 400),
    device('laptop', 60, { online: true }),
    phone('old', 50),
  ];
  const me = account(phone('this', 100), ...others);
  const visit = browser();
  t.equal(visit(me, 101), 'replaced old');
  t.equal(visit(me, 102, 'keep'), 'replaced old');
  t.equal(visit(me, 103), undefined);
  t.equal(visit(me, 190), undefined);
  t.equal(visit(me, 197), 'silent old', 'a phone that was kept can still be lost');
  t.equal(browser()(me, 131), undefined, 'the phone is no longer new');
  t.equal(
    browser()(account(device('this', 100), ...others), 101),
    undefined,
    'a computer replaces no phone',
  );

  const [inDrawer, again] = [account(phone('this', 100), phone('old', 0, 1)), browser()];
  t.equal(again(inDrawer, 100, 'keep'), 'replaced old');
  t.equal(again(inDrawer, 120), undefined, 'the answer also covers its silence');
});
