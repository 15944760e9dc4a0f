// How often announcements are repeated, and how long they count.

import type { ChannelFrame } from '@rockpool/protocol';
import t from 'tap';
import { Log } from '../../src/base/log.ts';
import { Announcements } from '../../src/pool/live/announcements.ts';
import type { LiveDeps, LivePeer } from '../../src/pool/live/topic.ts';
import { VirtualTime } from '../../testing/index.ts';
import { scopeOn } from '../../testing/scope-on.ts';

const BODY = Uint8Array.of(1);
const MINUTE_MS = 60_000;

function twoDevices() {
  const time = new VirtualTime();
  const startMs = time.nowMs();
  const offline = new Set<string>();
  const [a, b] = ['aa', 'bb'].map((digits) => {
    const scope = scopeOn(time);
    const deps = {
      ...{ scope, clock: time, pool: new Uint8Array(32), self: digits.repeat(32) },
      crypto: { verifyP256: async () => true },
      sign: async () => new Uint8Array(64),
      serverMs: () => time.nowMs(),
      log: new Log(undefined, 'live'),
      device: () => ({ sign: new Uint8Array(65) }),
      isReachable: (id: string) => !offline.has(id),
      changed: () => {},
    } as unknown as LiveDeps;
    const peers = new Map<string, LivePeer>();
    const changes: boolean[] = [];
    const all: Announcements = new Announcements(deps, peers, (topic) => {
      changes.push(all.of(topic).size > 0);
    });
    return { id: deps.self, scope, all, peers, changes };
  });
  if (a === undefined || b === undefined) throw new Error('there are no devices');
  const link = { sentAtSeconds: [] as number[], isLost: (_count: number) => false };
  const send = (frame: ChannelFrame) => {
    const count = link.sentAtSeconds.push((time.nowMs() - startMs) / 1000);
    if (frame.type === 'announcement' && !link.isLost(count))
      void b.all.onFrame({ device: a.id } as LivePeer, frame);
    return true;
  };
  const peer = { device: b.id, controlBufferedBytes: 0, send } as LivePeer;
  a.peers.set(b.id, peer);
  return {
    time,
    a: a.all,
    scopeOfA: a.scope,
    b: b.all,
    changes: b.changes,
    link,
    peer,
    setOffline: () => offline.add(a.id),
  };
}

t.test('[LIVE-2] an announcement is repeated every 10 seconds, and ends after 25', async (t) => {
  const { time, a, scopeOfA, changes, link } = twoDevices();
  a.announce('call', BODY);
  await time.pass(35_000);
  await scopeOfA.close();
  t.same(link.sentAtSeconds, [0, 10, 20, 30]);
  await time.pass(19_000);
  t.same(changes, [true]);
  await time.pass(2_000);
  t.same(changes, [true, false]);
});

t.test(
  '[LIVE-2] a lasting one is repeated ever more rarely, and ends after five minutes',
  async (t) => {
    const { time, a, scopeOfA, changes, link } = twoDevices();
    a.announce('folders', BODY, { isLasting: true });
    await time.pass(7 * MINUTE_MS);
    await scopeOfA.close();
    t.same([link.sentAtSeconds, changes], [[0, 10, 30, 70, 150, 270, 390], [true]]);
    await time.pass(5 * MINUTE_MS);
    t.same(changes, [true, false]);
  },
);

t.test('[LIVE-2] it outlasts the loss of any one repetition', async (t) => {
  for (let lost = 2; lost < 9; lost++) {
    const { time, a, changes, link } = twoDevices();
    link.isLost = (count) => count === lost;
    a.announce('folders', BODY, { isLasting: true });
    await time.pass(20 * MINUTE_MS);
    t.same(changes, [true]);
  }
});

t.test('[LIVE-2] a new connection makes a device repeat it soon again', async (t) => {
  const { time, a, link, peer } = twoDevices();
  a.announce('folders', BODY, { isLasting: true });
  await time.pass(5 * MINUTE_MS);
  link.sentAtSeconds = [];
  a.onPeer({ ...peer, send: () => true });
  await time.pass(35_000);
  t.same(link.sentAtSeconds, [300, 310, 330]);
});

t.test('[LIVE-1] of a device that has gone, a new connection gets only withdrawals', async (t) => {
  const { time, a, b, peer, setOffline } = twoDevices();
  const passedOn = () => {
    const topics: string[] = [];
    const send = (frame: ChannelFrame) =>
      frame.type === 'announcement' && topics.push(frame.topic) > 0;
    b.onPeer({ ...peer, device: 'cc'.repeat(32), send });
    return topics;
  };
  a.announce('folders', BODY, { isLasting: true });
  a.announce('call', BODY);
  await time.pass(1_000);
  a.announce('call');
  await time.pass(1_000);
  t.same(passedOn(), ['folders', 'call']);
  setOffline();
  t.same(passedOn(), ['call']);
});
