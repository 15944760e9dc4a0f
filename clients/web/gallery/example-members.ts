// The members of the example pool, with every state of a connection.

import type { MemberView } from '@rockpool/client-core';
import { me } from './own-devices.ts';

export const ada = { userId: 'b2', name: 'Brave Puffin', hue: 28 };
export const leo = { userId: 'c3', name: 'Quiet Heron', hue: 265 };

export const members: readonly MemberView[] = [
  {
    ...me,
    role: 'owner',
    isMe: true,
    isRemovable: false,
    online: true,
    devices: [{ deviceId: 'd1', kind: 'browser', isThis: true, path: 'direct' }],
  },
  {
    ...ada,
    role: 'member',
    isMe: false,
    isRemovable: true,
    online: true,
    devices: [
      {
        deviceId: 'd2',
        kind: 'browser',
        isThis: false,
        path: 'direct',
        roundTripMs: 3,
      },
      { deviceId: 'd3', kind: 'phone', isThis: false, path: 'connecting' },
    ],
  },
  {
    ...leo,
    role: 'member',
    isMe: false,
    isRemovable: true,
    online: false,
    devices: [{ deviceId: 'd4', kind: 'desktop', isThis: false, path: 'offline' }],
  },
];

/** Another member, who is online. */
const member = { ...ada, role: 'member', isMe: false, isRemovable: true, online: true } as const;

export const unreachable: MemberView = {
  ...member,
  devices: [
    {
      deviceId: 'd2',
      kind: 'browser',
      isThis: false,
      path: 'unreachable',
      error: {
        code: 'strictRouters',
        reason: 'The routers of your two networks do not let the devices find each other.',
        help: 'A third device of the pool that reaches both and relays for others can connect you, such as an always-on device. Or connect one of the two devices to another network, such as a phone’s hotspot, or both to the same one.',
      },
    },
  ],
};

export const relayed: MemberView = {
  ...member,
  devices: [{ deviceId: 'd2', kind: 'browser', isThis: false, path: 'relayed', roundTripMs: 48 }],
};

export const withoutRelay: MemberView = {
  ...member,
  devices: [
    {
      deviceId: 'd2',
      kind: 'browser',
      isThis: false,
      path: 'unreachable',
      error: {
        code: 'noRelay',
        reason: 'Your own device hides its address, and your server has no relay for it.',
        help: 'Ask whoever runs the server for a relay (TURN), or stop hiding the address.',
      },
    },
  ],
};
