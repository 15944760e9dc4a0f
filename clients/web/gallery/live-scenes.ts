// A pool in which a call and a broadcast run.

import type { BroadcastView, ClientView, PoolView } from '@rockpool/client-core';
import { ada, leo } from './example-members.ts';

const broadcast: BroadcastView = {
  ...{ id: 'b1', title: 'What lives between the tides', userId: leo.userId, deviceId: 'd2' },
  ...{ isHere: false, relays: 'members', isRecorded: true, isClosed: false, listeners: 4 },
  audio: { codec: 'opus', sampleRate: 48_000, channels: 1 },
};

export function liveScenes(home: ClientView, pool: PoolView): Record<string, ClientView> {
  const callers = [ada, leo].map(({ userId }) => {
    return { userId, deviceId: userId, hasMicrophone: true, hasCamera: false, hasScreen: false };
  });
  return { live: { ...home, pools: [{ ...pool, callers, broadcasts: [broadcast] }] } };
}
