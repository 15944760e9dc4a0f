// A person with many pools and private chats on devices whose pools sleep, and what such a device asks of its ports.

import { decodeClientFrame } from '@rockpool/protocol';
import type { Id, PoolView } from '../src/index.ts';
import { textsOf } from './own-devices.ts';
import { watchPort } from './ports.ts';
import { type TestClient, type TestDevice, TestWorld } from './test-client.ts';

/** By then, the pools that have nothing to do sleep. */
export const ASLEEP_MS = 60_000;

export interface Friend {
  readonly place: TestDevice;
  readonly userId: Id;
  readonly group: Id;
  readonly chat: Id;
}

export function poolOf({ view }: TestClient, id: Id): PoolView {
  const pool = view.pools.find((it) => it.id === id);
  if (pool === undefined) throw new Error('this pool is not listed');
  return pool;
}

export function awakeIds({ view }: TestClient): readonly Id[] {
  return view.pools.flatMap(({ id, isAsleep }) => (isAsleep ? [] : id));
}

/** Each friend is in one group, and has a chat with the person. All devices are closed afterwards. */
export async function busyPerson({ groups = 1, chats = 1, hasMailbox = false, poolsSleep = true }) {
  const world = new TestWorld();
  if (hasMailbox) world.cluster.mailbox.state = 'up';
  const place = Object.assign(world.device(), { poolsSleep });
  const me = place.open(world.adminFragment);
  await me.succeeds(me.rockpool.createAccount());
  const groupIds: Id[] = [];
  while (groupIds.length < groups) {
    const { poolId } = await me.succeeds(me.rockpool.createPool(`Group ${groupIds.length}`));
    if (hasMailbox) await me.succeeds(me.rockpool.setMailbox(poolId, true));
    await me.succeeds(me.rockpool.sendText(poolId, 'welcome'));
    groupIds.push(poolId);
  }
  const friends: Friend[] = [];
  while (friends.length < chats)
    friends.push(await befriend(me, groupIds[friends.length % groups] ?? '', poolsSleep));
  for (const { id } of me.view.pools) me.rockpool.markShown(id, 'all');
  await world.time.pass(ASLEEP_MS);
  await me.stop();
  return { world, place, groupIds, friends };
}

export async function befriend(me: TestClient, group: Id, poolsSleep: boolean): Promise<Friend> {
  const fragment = await me.inviteFragment(group);
  const place = Object.assign(me.world.device(), { poolsSleep });
  const friend = place.open(fragment);
  await friend.succeeds(friend.rockpool.createAccount());
  await me.until('the welcome comes', () => textsOf(friend.pool).includes('welcome'));
  const [myId = '', userId = ''] = [me, friend].map(({ view }) => view.me?.userId);
  const { poolId: chat } = await friend.succeeds(friend.rockpool.startChat(group, myId));
  await friend.succeeds(friend.rockpool.sendText(chat, 'a word?'));
  await me.until('the request comes', () => poolOf(me, group).chatRequests !== undefined);
  await me.succeeds(me.rockpool.startChat(group, userId));
  await me.until('the chat opens', () => poolOf(me, chat).chat?.state === 'open');
  await me.succeeds(me.rockpool.sendText(chat, 'yes'));
  await me.world.time.pass(ASLEEP_MS);
  await friend.stop();
  return { place, userId, group, chat };
}

/** Opens a device, and resolves at its first screen. */
export async function openCounted(place: TestDevice) {
  const counts = {
    reads: 0,
    readsBeforeSocket: 0,
    requests: [] as string[],
    connections: 0,
    timers: 0,
  };
  const read = () => counts.reads++;
  const onFrame = (frame: Uint8Array) => {
    const decoded = decodeClientFrame(frame);
    counts.requests.push(decoded.ok ? decoded.value.type : 'malformed');
  };
  const client = place.open('', (given) => ({
    clock: {
      ...given.clock,
      after: (delayMs, run) =>
        given.clock.after(delayMs, () => {
          counts.timers++;
          run();
        }),
    },
    store: watchPort(given.store, { get: read, list: read, lastOfEach: read }),
    peers: watchPort(given.peers, { create: () => counts.connections++ }),
    ...(given.http && {
      http: watchPort(given.http, {
        send: (it: { path: string }) => counts.requests.push(it.path),
      }),
    }),
    sockets: {
      ...given.sockets,
      open(...args) {
        counts.readsBeforeSocket ||= counts.reads;
        return watchPort(given.sockets.open(...args), { send: onFrame });
      },
    },
  }));
  await client.until('it has started', () => client.view.stage === 'signedIn');
  return { client, counts };
}
