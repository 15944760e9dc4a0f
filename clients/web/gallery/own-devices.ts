// The person in all scenes, with several devices.

import type { Me } from '@rockpool/client-core';

export const NOW_MS = Date.now();
export const DAY_MS = 86_400_000;

export const me: Me = {
  accountId: '3fa085cfa2565a64',
  userId: 'a1',
  deviceId: 'd1',
  name: 'Calm Otter',
  hue: 172,
  hidesAddress: false,
  devices: [
    ownDevice('d1', 'browser', 40, 'Firefox on Windows'),
    ownDevice('d5', 'phone', 2, 'Mia’s old phone with the cracked screen and the long name'),
    ownDevice('d6', 'anchor', 31, 'attic'),
    ownDevice('d7', 'desktop', 82),
    ownDevice('3fa1', 'desktop', 84, 'Büro'),
    ownDevice('3fb2', 'desktop', 85, 'Büro'),
    { ...ownDevice('d8', 'desktop', 90, 'very long name '.repeat(60)), isByPaperKey: true },
  ],
  passkeys: [
    { passkeyId: '01', rpId: 'localhost', addedMs: NOW_MS - 200 * DAY_MS },
    { passkeyId: '02', rpId: 'localhost', addedMs: NOW_MS - 2 * DAY_MS },
  ],
};

function ownDevice(
  deviceId: string,
  kind: Me['devices'][number]['kind'],
  daysAgo: number,
  name?: string,
) {
  const addedMs = NOW_MS - daysAgo * DAY_MS;
  const isThis = deviceId === 'd1';
  const online = isThis || kind === 'anchor';
  const passkeyId = kind === 'phone' ? '02' : '01';
  return {
    deviceId,
    ...(name === undefined ? {} : { name }),
    kind,
    isThis,
    addedMs,
    expiryMs: addedMs + 90 * DAY_MS,
    online,
    ...(kind === 'phone' ? { lastSeenMs: NOW_MS - DAY_MS } : {}),
    passkeyId,
  };
}
