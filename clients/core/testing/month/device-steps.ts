// The steps in which devices come, go, and are added, lost, copied or removed. Each resolves with whether it was possible.

import type { Platform } from '../../src/index.ts';
import { DAY_MS } from '../apart.ts';
import { copyOf, type Device } from './device.ts';
import { checkRestart } from './model/same.ts';
import { storedBy } from './model/stored.ts';
import { Violation } from './model/violation.ts';
import type { Scene } from './scene.ts';
import { type DeviceVerb, personOf } from './steps.ts';

export const KINDS: readonly Platform['deviceKind'][] = ['browser', 'phone', 'desktop', 'anchor'];

/** Long enough for what a device does by itself after a change. */
const QUIET_MS = 3_000;

type ArrivalStep = (scene: Scene, name: string, ...args: string[]) => Promise<boolean>;
type DeviceStep = (scene: Scene, device: Device, ...args: string[]) => Promise<boolean>;

/** These may name a device that does not exist yet. */
export const ARRIVAL_STEPS = {
  'sign-in': async (scene, name, named) => {
    const kind = KINDS.find((it) => it === named);
    if (kind === undefined || scene.devices.has(name)) return false;
    return scene.addDevice(name, { kind }, ({ rockpool }) => rockpool.signIn());
  },
  join: async (scene, name, invite) => {
    const [device, { fragment, pool } = {}] = [scene.devices.get(name), scene.invites.get(invite)];
    // Without a server, a device that has not heard of its removal would say that it is a member already.
    if (fragment === undefined || pool === undefined || device?.isCutOff) return false;
    const [{ facts }, person] = [pool, personOf(name)];
    // Until the partner has joined, the model would take a newcomer for them.
    if (facts.members.has(person) || (pool.name === 'chat' && facts.members.size < 2)) return false;
    if (device !== undefined) await scene.start(device);
    const hasJoined = device
      ? await scene.attempt(device.rockpool.acceptInvite(fragment))
      : await signUp(scene, name, fragment);
    if (!hasJoined) return false;
    if (pool.name === 'chat') facts.hiddenTimes.push({ person, fromMs: 0, toMs: facts.nowMs() });
    facts.join(name);
    return true;
  },
  find: async (scene, name, label) => {
    const invite = scene.invites.get(label);
    const { facts } = invite?.pool ?? scene.pool;
    const removal =
      invite && facts.removals.find((it) => !it.isOver && facts.covers(it, invite.device));
    // A device that signs out takes nothing back, so its invites stay open.
    const wasStolen = invite && facts.device(invite.device).isStolen;
    if (!removal || !(wasStolen || removal.of === personOf(invite.device))) return false;
    if (await signUp(scene, name, invite.fragment)) removal.finders.add(personOf(name));
    return true;
  },
  'from-copy': async (scene, name, origin) => {
    const { backup, kind = 'browser' } = scene.devices.get(origin) ?? {};
    const isRemoved = scene.facts.removals.some(({ of }) => of === origin);
    if (backup === undefined || !isRemoved || scene.devices.has(name)) return false;
    const device = Object.assign(scene.newDevice(name, kind), await copyOf(backup));
    scene.devices.set(name, device);
    for (const facts of scene.allFacts) facts.addDevice(name, origin).isStolen = true;
    await scene.switchOn(device);
    return true;
  },
} satisfies Partial<Record<DeviceVerb, ArrivalStep>>;

export const DEVICE_STEPS = {
  come: (scene, device) => scene.start(device).then(() => true),
  go: (scene, device) => scene.stop(device).then(() => true),
  crash: (scene, device) => scene.stop(device, 'powerFailure').then(() => true),
  restart,
  'lose-server': async (scene, device) => {
    await scene.start(device);
    device.loseServer();
    return true;
  },
  'wrong-clock': async (scene, device, days) => {
    await scene.stop(device);
    device.isCutOff = true;
    device.clockAheadMs = Number(days) * DAY_MS;
    await scene.switchOn(device);
    return true;
  },
  copy: async (scene, device) => {
    await scene.stop(device);
    device.backup = await copyOf(device);
    for (const facts of scene.allFacts) facts.copy(device.name);
    return true;
  },
  restore: async (scene, device) => {
    if (device.backup === undefined || !scene.isInUse(device.name)) return false;
    await scene.stop(device);
    Object.assign(device, await copyOf(device.backup));
    for (const facts of scene.allFacts) facts.restore(device.name);
    return true;
  },
  stolen: async (scene, device) => {
    for (const facts of scene.allFacts) facts.device(device.name).isStolen = true;
    return true;
  },
  'sign-out': async (scene, device) => {
    if (!scene.isInUse(device.name)) return false;
    await scene.start(device);
    if (!(await scene.attempt(device.rockpool.signOut()))) return false;
    for (const facts of scene.allFacts)
      facts.remove(device.name, device.name, storedBy(facts, device.name));
    await scene.stop(device);
    return true;
  },
  'shut-out': async (scene, device, name) => {
    const { devices, world } = scene;
    if (!scene.isInUse(device.name) || name === device.name) return false;
    await scene.start(device);
    await world.time.pass(QUIET_MS);
    const ids = devices.get(name)?.ids;
    const [listed, ...others] = (device.rockpool.view().me?.devices ?? [])
      .filter(({ deviceId, formerIds = [] }) => [deviceId, ...formerIds].some((id) => ids?.has(id)))
      .map(({ deviceId }) => deviceId);
    if (listed === undefined) return false;
    if (!(await scene.attempt(device.rockpool.shutOutDevice(listed, undefined, others))))
      return false;
    for (const facts of scene.allFacts) {
      facts.device(name).isStolen = true;
      facts.remove(device.name, name, storedBy(facts, device.name));
    }
    return true;
  },
} satisfies Partial<Record<DeviceVerb, DeviceStep>>;

export function signUp(scene: Scene, name: string, fragment: string): Promise<boolean> {
  if (scene.userIds.has(personOf(name))) return Promise.resolve(false);
  return scene.addDevice(name, { kind: 'browser', fragment }, ({ rockpool }) =>
    rockpool.createAccount('', scene.hasBackup),
  );
}

/** It starts again without the servers, so that it shows only what it has stored. */
async function restart(scene: Scene, device: Device): Promise<boolean> {
  const { world } = scene;
  if (!device.isOn || !scene.isInUse(device.name) || device.clockAheadMs !== 0) return false;
  await world.time.pass(QUIET_MS);
  await world.time.settled(device.publish());
  const shown = scene.madePools.flatMap((pool) => {
    const before = scene.screensIn(pool).get(device.name);
    return before ? [{ pool, before }] : [];
  });
  if (shown.length === 0) return false;
  await scene.stop(device);
  device.isCutOff = true;
  await scene.switchOn(device);
  await world.time.pass(100);
  for (const { pool, before } of shown) {
    const after = scene.screenOf(device, pool);
    if (after === undefined)
      throw new Violation('restart', `${device.name} shows the ${pool.name} no more`);
    checkRestart(pool.facts, device.name, before, after);
  }
  device.regainServer();
  return true;
}
