// A pool in which two devices have no direct path to each other, and steps that its tests share.

import { type ChannelFrame, decodeChannelFrame, encodeCbor } from '@rockpool/protocol';
import { readBulkPiece } from '@rockpool/protocol/circuit';
import type { DeviceView } from '../src/index.ts';
import type { DeviceConnection } from '../src/net/mesh/device-connection.ts';
import { relayTo } from '../src/net/mesh/scores.ts';
import { type TestClient, type TestDevice, TestWorld } from './test-client.ts';

export const deviceOf = ({ pool }: TestClient): string =>
  pool.members.flatMap(({ devices }) => devices).find(({ isThis }) => isThis)?.deviceId ?? '';

/** How `client` shows the device of `other`. */
export function pathTo(client: TestClient, other: TestClient): DeviceView | undefined {
  const id = deviceOf(other);
  return client.pool.members.flatMap(({ devices }) => devices).find((it) => it.deviceId === id);
}

export function connectionTo(client: TestClient, other: TestClient): DeviceConnection {
  const id = deviceOf(other);
  const found = client.engine.mesh.connections().find(({ device }) => device === id);
  if (found === undefined) throw new Error('the devices have no direct connection');
  return found;
}

/** What each of two devices holds against the relay between them. */
export function relayPenalties(relay: TestClient, a: TestClient, b: TestClient): readonly number[] {
  const penalty = (at: TestClient, to: TestClient) =>
    connectionTo(at, relay).score.penalty(relayTo(deviceOf(to)));
  return [penalty(a, b), penalty(b, a)];
}

/** `a` and `b` are behind strict routers, and connected through `relay`, the owner. `joinPool` adds a device. */
export async function relayedPair() {
  const world = new TestWorld();
  const strict = new Set<object>();
  world.peers.hasPath = (x, y) => !strict.has(x) || !strict.has(y);
  const relayPlace = world.device();
  const relay = relayPlace.open(world.adminFragment);
  await relay.createAccount();
  await relay.createPool('Harbour');
  const places = new Map<TestClient, TestDevice>();
  const joinPool = async (router?: 'strict', place = world.device()) => {
    const client = place.open(await relay.inviteFragment());
    places.set(client, place);
    if (router === 'strict') strict.add(client.tab);
    await client.createAccount();
    return client;
  };
  const a = await joinPool('strict');
  const b = await joinPool('strict');
  const untilThrough = (through: TestClient, limitMs?: number) =>
    world.time.until(
      'the pair is connected through the relay',
      () => [pathTo(a, b), pathTo(b, a)].every((it) => it?.throughDeviceId === deviceOf(through)),
      limitMs,
    );
  const joinedMs = world.time.nowMs();
  await untilThrough(relay);
  return { world, strict, relayPlace, relay, a, b, places, joinPool, untilThrough, joinedMs };
}

export interface Changes {
  /** Undefined drops the frame. */
  control?(frame: ChannelFrame): ChannelFrame | undefined;
  /** For the pieces of circuits. */
  bulk?(frame: Uint8Array): Uint8Array | undefined;
}

/** Makes a device hostile: changes what it sends. */
export function changeSent({ world, tab }: TestClient, changes: Changes): void {
  world.peers.tamper = (label, frame, sender) => {
    if (sender !== tab) return frame;
    if (label === 'bulk') return changes.bulk && readBulkPiece(frame) ? changes.bulk(frame) : frame;
    const decoded = decodeChannelFrame(frame);
    if (!decoded.ok || changes.control === undefined) return frame;
    const changed = changes.control(decoded.value);
    return changed && encodeCbor(changed);
  };
}

/** The control frames that a device sends from now on. */
export function sentBy(client: TestClient): readonly ChannelFrame[] {
  const frames: ChannelFrame[] = [];
  changeSent(client, {
    control: (frame) => {
      frames.push(frame);
      return frame;
    },
  });
  return frames;
}
