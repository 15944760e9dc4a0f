// For the random test: what happens to devices.

import { mkdirSync, rmSync } from 'node:fs';
import { DAY_MS, FREE_BYTES_MIN } from '../../src/features/shared-folders/limits.ts';
import { labelsOf } from './folder-contents.ts';
import type { TestDevice } from './folder-devices.ts';
import { presentPath, saveNotes } from './folder-edits.ts';
import type { Step } from './folder-run.ts';

interface Backup {
  readonly store: () => Promise<void>;
  readonly directory: (how?: 'over') => void;
}

const backups = new WeakMap<TestDevice, Backup[]>();

export function cut({ run, device, dice }: Step): void {
  const other = dice.pick(run.network.devices) ?? device;
  run.network.cut(device, other);
  run.note(device, `loses device ${other.user[0]}`);
}

/** With one device or with all. */
export async function connect({ run, device, dice }: Step): Promise<void> {
  const { network } = run;
  const other = dice.pick(network.devices) ?? device;
  const others = dice.below(3) === 0 ? [other] : network.devices;
  for (const it of [device, other].filter((it) => !it.isRunning)) {
    run.note(it, 'starts');
    await it.start();
  }
  for (const it of others) network.connect(device, it);
  run.note(device, `connects with ${others.map(({ user }) => user[0])}`);
}

/** The device dies between two calls of the file system. */
export function killSoon({ run, device, dice }: Step): void {
  let left = dice.below(100);
  device.onDisk = (path) => {
    if (left-- !== 0) return path;
    device.kill();
    run.note(device, `dies at ${path}`);
    return path;
  };
}

export async function renewKeys({ run, device }: Step): Promise<void> {
  run.note(device, 'renews its keys');
  await device.renewKeys();
}

export function setClock({ run, device, dice }: Step): void {
  device.clockAheadMs = (dice.pick([-4_000, -40, -0.01, 0, 0.01, 40, 4_000]) ?? 0) * DAY_MS;
  run.note(device, `has its clock ${device.clockAheadMs} ms ahead`);
}

/** For all files or for large ones, and perhaps for the store too. */
export function fillDisk({ run, device, dice }: Step): void {
  device.freeBytes = dice.pick([0, FREE_BYTES_MIN + 1_000]);
  device.isStoreFull = dice.below(2) === 0;
  run.note(device, `has ${device.freeBytes} bytes free${device.isStoreFull ? ', no store' : ''}`);
}

export function makeSpace({ run, device }: Step): void {
  if (device.freeBytes === undefined) return;
  Object.assign(device, { freeBytes: undefined, isStoreFull: false });
  // It would try again only after 30 seconds.
  if (device.hasFolder) device.folder.puller.retry();
  run.note(device, 'has room');
}

export function loseDisk({ run, device }: Step): void {
  run.contents.destroying(device, run.network.devices, () => {
    rmSync(device.root, { recursive: true });
    mkdirSync(device.root);
  });
  run.hasForgotten = true;
  run.claims.touch(device, '')();
  run.note(device, 'gets an empty disk');
}

export async function backUp({ run, device }: Step): Promise<void> {
  const all = backups.get(device) ?? [];
  backups.set(device, all);
  run.note(device, `makes backup ${all.length}`);
  all.push({ store: await device.backUpStore(), directory: device.backUpDirectory() });
}

/** The directory, the store or both; now and then from different backups, incomplete, or under a running agent. */
export async function restore(step: Step): Promise<void> {
  const { run, device, dice } = step;
  const all = backups.get(device) ?? [];
  const first = dice.below(all.length);
  const second = dice.below(4) === 0 ? dice.below(all.length) : first;
  const what = dice.pick(['directory', 'store', 'both', 'both']);
  const how = dice.below(4) === 0 ? 'over' : undefined;
  const isStopped = what !== 'directory' || dice.below(2) === 0;
  if (isStopped) await device.stop();
  run.hasForgotten = true;
  if (what !== 'directory') {
    run.note(device, `gets the store of backup ${first}`);
    await all[first]?.store();
  }
  if (what !== 'store') {
    run.note(
      device,
      `gets the directory of backup ${second} ${how ?? 'in'}, stopped: ${isStopped}`,
    );
    run.contents.destroying(device, run.network.devices, () => {
      all[second]?.directory(how);
      if (how === 'over' || dice.below(3) > 0) return;
      const skipped = presentPath(step);
      if (skipped in labelsOf(device.root)) rmSync(device.at(skipped), { recursive: true });
      run.note(device, `but not ${skipped}`);
    });
  }
  run.claims.touch(device, '')();
  if (dice.below(2) === 0) saveNotes(step);
  if (isStopped) await device.start();
}
