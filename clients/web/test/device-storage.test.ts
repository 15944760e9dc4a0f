// Storage problems of browsers: a full disk, and data deleted after some time without a visit.
import type { ClientView, Stage } from '@rockpool/client-core';
import { MemoryBlobs } from '@rockpool/client-core/testing';
import t from 'tap';
import { watchReturn, watchType } from '../src/platform/adapters/network.ts';
import { requestPersistence } from '../src/platform/adapters/persistent-storage.ts';
import {
  fillReserve,
  RESERVE_NAME,
  releaseReserveWhenFull,
} from '../src/platform/adapters/reserve.ts';
import { StorageWarnings } from '../src/platform/adapters/storage-warnings.ts';

t.test(
  'on a full device, the reserve is deleted for a message, and the person is informed',
  async (t) => {
    const blobs = new MemoryBlobs();
    t.equal(await fillReserve(blobs), true);
    t.ok((await blobs.size(RESERVE_NAME)) ?? 0);
    let told = 0;
    const retryWhenFull = releaseReserveWhenFull(blobs, () => told++);
    const write = async () => {
      if ((await blobs.size(RESERVE_NAME)) === undefined) return 'written';
      throw new DOMException('full', 'QuotaExceededError');
    };
    t.equal(await retryWhenFull(write), 'written');
    t.equal(told, 1);
    t.equal(await retryWhenFull(write), 'written');
    t.equal(told, 1);
  },
);

t.test('another error leaves the reserve in place', async (t) => {
  const blobs = new MemoryBlobs();
  await fillReserve(blobs);
  const withSpace = releaseReserveWhenFull(blobs, () => t.fail('it is not full'));
  const write = () => Promise.reject(new Error('taken over'));
  await t.rejects(withSpace(write), { message: 'taken over' });
  t.ok(await blobs.size(RESERVE_NAME));
});

t.test('a device without room for the reserve is full', async (t) => {
  const blobs = new MemoryBlobs();
  blobs.bytesMax = 1_000_000;
  t.equal(await fillReserve(blobs), false);
});

t.test(
  'a note is shown until it is dismissed, and the one on deleted data only once',
  async (t) => {
    const read = new Map<string, string>();
    const storage = {
      getItem: (key: string) => read.get(key) ?? null,
      setItem: (key: string, value: string) => void read.set(key, value),
    };
    const notes = new StorageWarnings(storage);
    notes.show('full');
    notes.show('forgetful');
    t.equal(notes.current(), 'full');
    notes.dismiss();
    notes.show('forgetful');
    t.equal(notes.current(), 'forgetful');
    notes.dismiss();
    t.equal(notes.current(), undefined);
    const later = new StorageWarnings(storage);
    later.show('forgetful');
    t.equal(later.current(), undefined);
    later.show('full');
    t.equal(later.current(), 'full');
  },
);

t.test('a page that becomes visible after a while checks its network', async (t) => {
  const page = Object.assign(new EventTarget(), {
    visibilityState: 'visible' as 'visible' | 'hidden',
  });
  let nowMs = 0;
  let returned = 0;
  const unwatch = watchReturn(
    page as unknown as Document,
    () => returned++,
    () => nowMs,
  );
  const leaveFor = (ms: number) => {
    for (const state of ['hidden', 'visible'] as const) {
      page.visibilityState = state;
      page.dispatchEvent(new Event('visibilitychange'));
      nowMs += ms;
    }
  };
  leaveFor(1_000);
  t.equal(returned, 0, 'only a moment');
  leaveFor(60_000);
  t.equal(returned, 1);
  unwatch();
  leaveFor(60_000);
  t.equal(returned, 1);
});

t.test('a new estimate of the speed is no change of network', async (t) => {
  const connection = Object.assign(new EventTarget(), { type: 'wifi' });
  let changes = 0;
  watchType(connection, () => changes++);
  for (const type of ['wifi', 'cellular', 'cellular']) {
    connection.type = type;
    connection.dispatchEvent(new Event('change'));
  }
  t.equal(changes, 1);
});

t.test('the browser is asked once for persistent storage, after sign-in', async (t) => {
  let stage: Stage = 'signedOut';
  let asked = 0;
  const listeners = new Set<() => void>();
  const rockpool = {
    view: () => ({ stage }) as ClientView,
    subscribe: (listener: () => void) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
  const persist = () => {
    asked++;
    throw new TypeError('not here');
  };
  const kept = requestPersistence(rockpool, { persist });
  const changed = () => {
    for (const listener of [...listeners]) listener();
  };
  changed();
  t.equal(asked, 0);
  stage = 'signedIn';
  changed();
  changed();
  t.equal(await kept, false, 'no answer is no promise');
  t.equal(asked, 1);
});
