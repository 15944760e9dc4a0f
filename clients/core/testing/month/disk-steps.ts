// The steps in which a device is short of disk space.

import { contentOfFile } from './labels.ts';
import type { InPool, PoolStep } from './message-steps.ts';
import { find } from './model/screen.ts';
import type { DeviceVerb } from './steps.ts';

const FILE_BYTES_MAX = contentOfFile('m999').length;

export const DISK_STEPS = {
  'small-disk': async (at, files) => {
    if (!becomeShort(at)) return false;
    const cacheBytes = Number(files) * FILE_BYTES_MAX;
    return at.scene.attempt(at.device.rockpool.setFileSettings({ cacheBytes }));
  },
  'free-up': async (at) =>
    becomeShort(at) && at.scene.attempt(at.device.rockpool.freeUp(Number.MAX_SAFE_INTEGER)),
  /** As in the page, the person is asked if it may be the last copy. */
  drop: async (at, label, answer) => {
    const { scene, device, pool } = at;
    const screen = scene.screenOf(device);
    const id = screen && find(screen, label)?.id;
    if (id === undefined || !becomeShort(at)) return false;
    const result = await scene.world.time.settled(
      device.rockpool.deleteFileHere(pool.id, id, { keepsLastCopy: true }),
    );
    if (result.ok || result.error.code !== 'FILE_LAST_COPY' || answer !== 'agree') return result.ok;
    scene.pool.copies.givenUp.add(label);
    return scene.attempt(device.rockpool.deleteFileHere(pool.id, id));
  },
} satisfies Partial<Record<DeviceVerb, PoolStep>>;

function becomeShort({ scene, device }: InPool): boolean {
  for (const facts of scene.allFacts) facts.device(device.name).isShortOfSpace = true;
  return true;
}
