import type { DeliveryMark, MemberView, TextEntry } from '@rockpool/client-core';
import t from 'tap';
import { mayErase, mayEraseAtOnce } from '../src/features/account/may-erase.ts';
import { needsUpdate, updateFirst } from '../src/features/pools/members/older-versions.ts';
import { markInWords } from '../src/shell/message/mark-in-words.ts';

function member(name: string, isMe: boolean, isOlder: boolean): MemberView {
  const device = { deviceId: name, kind: 'browser', isThis: false, path: 'direct' } as const;
  const person = { userId: name, name, hue: 1, role: 'member', isMe } as const;
  const older = { isOlder, lacks: ['mailbox', 'removals'] } as const;
  const devices = [device, { ...device, deviceId: `${name} 2`, ...(isOlder && older) }];
  return { ...person, isRemovable: true, online: true, devices };
}

t.test('people with older versions are named before a change that those cannot read', async (t) => {
  const told = (...members: readonly MemberView[]) => updateFirst({ members }, 'membership');
  t.equal(told(member('Ada', true, false), member('Ben', false, false)), undefined);
  const all = [member('Ada', true, true), member('Ben', false, true), member('Cy', false, false)];
  t.match(
    told(...all),
    /^Devices of Ben and you have an older version\. Update them first: after a change here, /,
  );
});

t.test('a removal warns of the remaining devices that would erase', async (t) => {
  const pool = { members: [member('Ada', true, true), member('Ben', false, true)] };
  t.match(mayErase([pool, pool], 'Cy'), 'on some devices (Ben and you)');
  t.match(mayErase([pool], 'Ada 2'), '(Ben)', 'not of the lost device');
  t.match(mayErase([pool], 'Ben'), '(you)', 'nor of the removed member');
  t.equal(mayErase([{ members: [member('Ada', true, false)] }], 'Ben'), undefined);
});

t.test('a device that knows no versions yet warns too', async (t) => {
  const unknown = member('Ben', false, false);
  const known = { ...unknown, devices: unknown.devices.map((it) => ({ ...it, version: '1.0' })) };
  t.match(mayEraseAtOnce({ members: [unknown] }, 'Cy'), 'has not heard from everybody');
  t.equal(mayEraseAtOnce({ members: [known] }, 'Cy'), undefined);
});

t.test('a member needs an update only for what the pool uses', async (t) => {
  t.equal(needsUpdate(member('Ben', false, false), true), undefined);
  t.equal(needsUpdate(member('Ben', false, true), false), 'Needs an update for safe removals');
  t.match(needsUpdate(member('Ben', false, true), true), 'for the mailbox and safe removals');
});

t.test('a mark does not say that the mailbox serves somebody who must update', async (t) => {
  const left = { state: 'left', reached: [], isWithAll: false, isLeft: true, copies: 0 } as const;
  const mark: DeliveryMark = { ...left, awaited: ['Ben', 'Cy'], outdated: ['Cy'] };
  t.equal(
    markInWords({ kind: 'text' } as TextEntry, mark, undefined, (ids) => ids.join()),
    'Left in the mailbox for Ben · waits for Cy to update or be online with you',
  );
});
