// The engine of an agent that has a disk limit, or is always on. No browser loads this.

import type { Platform } from '../../base/ports.ts';
import { failed } from '../../base/result.ts';
import { rockpoolOf } from '../../create-rockpool.ts';
import { Engine } from '../../engine/engine.ts';
import { ALWAYS_ON_CHECK_MS } from '../../limits.ts';
import type { Id, Rockpool } from '../../view/client.ts';
import type { AlwaysOnNews } from './always-on-news.ts';
import { DiskLimit } from './disk-limit.ts';
import { OpenOffer } from './open-offer.ts';

/** Changes of the view within this time are handled together. */
const UPDATE_DELAY_MS = 250;

export interface AlwaysOnSettings {
  /** For messages and files together; may be infinite. */
  readonly diskLimitBytes: number;
  /** It joins the pool of anybody on its servers who asks. */
  readonly isForEverybody: boolean;
  /** What the store with the messages takes on the disk. */
  storeBytes(): Promise<number>;
  report(news: AlwaysOnNews): void;
}

/** A stream is stopped by the first write that does not fit. */
async function offerWithinLimit(
  rockpool: Rockpool,
  disk: DiskLimit,
  [poolId, source, options]: Parameters<Rockpool['offerFile']>,
): ReturnType<Rockpool['offerFile']> {
  const isCopied = source.size !== undefined && source.original === undefined;
  if (isCopied && !(await disk.fits(source.size))) return failed('DISK_LIMIT');
  const offered = await rockpool.offerFile(poolId, source, options);
  const isStopped = source.size === undefined && !offered.ok && offered.error.code === 'STORE_FULL';
  return isStopped ? failed('DISK_LIMIT') : offered;
}

/** Use it in place of `createRockpool`. */
export function withAlwaysOn(platform: Platform, settings: AlwaysOnSettings): Rockpool {
  const { diskLimitBytes: limitBytes, storeBytes, report, isForEverybody } = settings;
  const { blobs, clock } = platform;
  // The pins of strangers could take the whole disk for good.
  const countsPins = !isForEverybody;
  const disk = new DiskLimit({
    blobs,
    limitBytes,
    countsPins,
    storeBytes,
    report,
    engine: () => engine,
  });
  const engine: Engine = new Engine({ ...platform, blobs: disk.blobs, fetchesOnRequest: true });
  const rockpool = rockpoolOf(engine);
  const offer = new OpenOffer(engine, rockpool, report);
  // What fails is tried again at the next check.
  const inBackground = (work: Promise<unknown>) => void work.catch(() => {});
  if (isForEverybody) {
    engine.listener = {
      onOnline: () => inBackground(offer.offer()),
      onPush: (frame) => inBackground(offer.onPush(frame)),
    };
  }

  let cancelUpdate: (() => void) | undefined;
  let isLeaving = false;
  const update = () => {
    cancelUpdate = undefined;
    const { stage, pools, ownPool } = rockpool.view();
    if (stage !== 'signedIn' || [ownPool, ...pools].some((pool) => pool?.isReading)) return;
    inBackground(disk.update());
    if (isLeaving) return;
    isLeaving = true;
    inBackground(offer.leaveEmptyPools().finally(() => (isLeaving = false)));
  };
  const updateSoon = () => {
    cancelUpdate ??= clock.after(UPDATE_DELAY_MS, update);
  };
  const check = () => {
    cancelCheck = clock.after(ALWAYS_ON_CHECK_MS, check);
    engine.listener?.onOnline();
    updateSoon();
  };
  let cancelCheck = clock.after(ALWAYS_ON_CHECK_MS, check);
  const unsubscribe = rockpool.subscribe(updateSoon);
  const fileOf = (poolId: Id, entryId: Id) => engine.rooms.get(poolId)?.files.ofEntry(entryId);

  return {
    ...rockpool,
    async offerFile(poolId, source, options) {
      const offered = await offerWithinLimit(rockpool, disk, [poolId, source, options]);
      if (!offered.ok) return offered;
      const file = engine.swarm.file(fileOf(poolId, offered.value.entryId)?.id ?? '');
      // It was downloaded before, and is an own offer from now on.
      if (file?.wanted) {
        file.wanted = false;
        await file.save().catch(() => {});
      }
      return offered;
    },
    async fetchFile(poolId, entryId) {
      const file = fileOf(poolId, entryId);
      if (file !== undefined && !engine.swarm.file(file.id)?.complete) {
        if (!(await disk.fits(file.size))) return failed('DISK_LIMIT');
        disk.onRequested(file.id);
      }
      return rockpool.fetchFile(poolId, entryId);
    },
    async stop() {
      unsubscribe();
      cancelCheck();
      cancelUpdate?.();
      await disk.stop();
      await rockpool.stop();
    },
  };
}
