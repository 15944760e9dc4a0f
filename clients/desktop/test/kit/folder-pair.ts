import { isDeepStrictEqual } from 'node:util';
import { until } from '@rockpool/system/testing';
import { SPARES } from '../../src/features/shared-folders/limits.ts';
import type { Joining } from '../../src/features/shared-folders/shared-folders.ts';
import { type TestDevice, TestNetwork } from './folder-devices.ts';
import { shortDirectory } from './short-directory.ts';

type Test = Parameters<typeof shortDirectory>[0];

export function networkFor(test: Test): TestNetwork {
  const network = new TestNetwork(shortDirectory(test));
  test.teardown(() => network.stop());
  return network;
}

/** Two connected devices that have these files. `joining` is for the second one. */
export async function pair(
  test: Test,
  files: Record<string, string | Uint8Array>,
  joining: Partial<Joining> = {},
) {
  const network = networkFor(test);
  const [a, b] = [await network.add(), await network.add()];
  for (const [path, content] of Object.entries(files)) a.write(path, content);
  await a.join();
  await b.join(joining);
  network.connect(a, b);
  await network.agree();
  return { network, a, b };
}

/** Resolves when the device has exactly this tree. */
export function holds(device: TestDevice, tree: Record<string, string>): Promise<boolean> {
  return until(
    () => JSON.stringify(device.tree()),
    () => isDeepStrictEqual(device.tree(), tree),
  );
}

/** The paths in the device's bin, sorted. */
export async function binOf({ folder }: TestDevice): Promise<readonly string[]> {
  const { bin, stop } = folder.context;
  return (await folder.enqueue(() => bin.list('', stop))).map(({ path }) => path).sort();
}

/** The device keeps no earlier versions of its own work from now on, as with large files. */
export function endSpareCopies(device: TestDevice): Promise<void> {
  device.freeBytes = SPARES.freeBytesMin - 1;
  return device.folder.enqueue(() => device.folder.context.spares.prune(0));
}

/** For the functions that answer requests. */
export function taskOf({ folders, folder }: TestDevice) {
  return { folders, folder, gone: AbortSignal.timeout(20_000) };
}
