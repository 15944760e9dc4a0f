import type { MemberView } from '@rockpool/client-core';
import t from 'tap';
import { updateFirst } from '../src/features/pools/members/older-versions.ts';

function member(name: string, isMe: boolean, isOlder: boolean): MemberView {
  const device = { deviceId: name, kind: 'browser', isThis: false, path: 'direct' } as const;
  const person = { userId: name, name, hue: 1, role: 'member', isMe } as const;
  const devices = [device, { ...device, ...(isOlder && { isOlder }) }];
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
