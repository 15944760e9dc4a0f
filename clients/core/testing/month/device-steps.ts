// The steps in which devices come, go, and are added, lost, copied or removed. Each resolves with whether it was possible.

import type { Platform } from '../../src/index.ts';
import { copyOf, Device } from './device.ts';
import { checkRestart } from './model/same.ts';
import { Violation } from './model/violation.ts';
import type { Scene } from './scene.ts';
import { type DeviceVerb, personOf } from './steps.ts';

export const KINDS: readonly Platform['deviceKind'][] = ['browser', 'phone', 'desktop', 'anchor'];

const DAY_MS = 24 * 3_600_000;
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
    const { facts } = scene;
    const [device, fragment] = [scene.devices.get(name), scene.invites.get(invite)?.fragment];
    if (fragment === undefined || facts.members.has(personOf(name))) return false;
    if (device !== undefined) await scene.start(device);
    const hasJoined = device
      ? await scene.attempt(device.rockpool.acceptInvite(fragment))
      : await signUp(scene, name, fragment);
    if (hasJoined) facts.join(name);
    return hasJoined;
  },
  find: async (scene, name, label) => {
    const { facts } = scene;
    const invite = scene.invites.get(label);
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
    const device = new Device(scene.world, name, kind);
    device.version = scene.devices.get(origin)?.version ?? 'today';
    device.disk = await copyOf(backup);
    scene.devices.set(name, device);
    scene.facts.addDevice(name, origin).isStolen = true;
    await device.start();
    return true;
  },
} satisfies Partial<Record<DeviceVerb, ArrivalStep>>;

export const DEVICE_STEPS = {
  come: (scene, device) => scene.start(device).then(() => true),
  go: (scene, device) => scene.stop(device).then(() => true),
  crash: (scene, device) => scene.stop(device, 'powerFailure').then(() => true),
  restart,
  update: async (scene, device) => {
    if (device.version === 'today') return false;
    await scene.stop(device);
    device.version = 'today';
    await scene.start(device);
    return true;
  },
  'lose-server': async (scene, device) => {
    await scene.start(device);
    device.loseServer();
    return true;
  },
  'wrong-clock': async (scene, device, days) => {
    await scene.stop(device);
    device.isCutOff = true;
    device.clockAheadMs = Number(days) * DAY_MS;
    await device.start();
    return true;
  },
  copy: async (scene, device) => {
    await scene.stop(device);
    device.backup = await copyOf(device.disk);
    scene.facts.copy(device.name);
    return true;
  },
  restore: async (scene, device) => {
    if (device.backup === undefined || !scene.facts.remains(device.name)) return false;
    await scene.stop(device);
    device.disk = await copyOf(device.backup);
    scene.facts.restore(device.name);
    return true;
  },
  stolen: async (scene, device) => {
    scene.facts.device(device.name).isStolen = true;
    return true;
  },
  'sign-out': async (scene, device) => {
    if (!scene.facts.remains(device.name)) return false;
    await scene.start(device);
    if (!(await scene.attempt(device.rockpool.signOut()))) return false;
    scene.facts.remove(device.name, device.name);
    await scene.stop(device);
    return true;
  },
  'shut-out': async (scene, device, name) => {
    const { facts, devices, world } = scene;
    if (!facts.remains(device.name) || name === device.name) return false;
    await scene.start(device);
    await world.time.pass(QUIET_MS);
    const ids = devices.get(name)?.ids;
    const [listed, ...others] = (device.rockpool.view().me?.devices ?? [])
      .filter(({ deviceId, formerIds = [] }) => [deviceId, ...formerIds].some((id) => ids?.has(id)))
      .map(({ deviceId }) => deviceId);
    if (listed === undefined) return false;
    // 0.2.0 takes one entry of the list at a time.
    for (const id of device.version === '0.2.0' ? [listed, ...others] : [listed]) {
      if (!(await scene.attempt(device.rockpool.shutOutDevice(id, undefined, others))))
        return false;
    }
    facts.device(name).isStolen = true;
    facts.remove(device.name, name);
    return true;
  },
} satisfies Partial<Record<DeviceVerb, DeviceStep>>;

export function signUp(scene: Scene, name: string, fragment: string): Promise<boolean> {
  if (scene.userIds.has(personOf(name))) return Promise.resolve(false);
  return scene.addDevice(name, { kind: 'browser', fragment }, ({ rockpool }) =>
    rockpool.createAccount(),
  );
}

/** It starts again without the servers, so that it shows only what it has stored. */
async function restart(scene: Scene, device: Device): Promise<boolean> {
  const { facts, world } = scene;
  if (!device.isOn || !facts.remains(device.name) || device.clockAheadMs !== 0) return false;
  await world.time.pass(QUIET_MS);
  const before = scene.screenOf(device);
  if (before === undefined) return false;
  await scene.stop(device);
  device.isCutOff = true;
  await device.start();
  await world.time.pass(100);
  const after = scene.screenOf(device);
  if (after === undefined) throw new Violation('restart', `${device.name} shows the pool no more`);
  if (device.version !== '0.2.0') checkRestart(facts, device.name, before, after);
  device.regainServer();
  return true;
}
