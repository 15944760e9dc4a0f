// Creates the engine of an agent that has a disk limit or is an always-on device. Browsers never load this file.

import { logOf } from './base/log.ts';
import type { Platform } from './base/ports.ts';
import { Engine } from './engine/engine.ts';
import type { DevicePlugin } from './engine/feature.ts';
import { first } from './engine/feature.ts';
import type { AlwaysOnUpdate } from './features/always-on/always-on-update.ts';
import { failed } from './features/always-on/api.ts';
import { DiskLimit } from './features/always-on/disk-limit.ts';
import { ALWAYS_ON_CHECK_MS } from './features/always-on/limits.ts';
import { PoolHostingOffer } from './features/always-on/open-offer.ts';
import type { Rockpool } from './rockpool.ts';
import { rockpoolOf } from './rockpool.ts';
import type { Id } from './view/entries.ts';

/** Changes of the view within this time are handled together. */
const UPDATE_DELAY_MS = 250;

export interface AlwaysOnSettings {
  /** The space for messages and files together. It may be infinite. */
  readonly diskLimitBytes: number;
  /** True if the agent joins the pool of anybody on its servers who asks. */
  readonly isForEverybody: boolean;
  /** Returns the disk space that the message store uses. */
  storeBytes(): Promise<number>;
  report(update: AlwaysOnUpdate): void;
}

/** Offers a file unless it exceeds the disk limit. A stream of unknown size is stopped at the first write that does not fit. */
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

/** Replaces `createRockpool` for an agent that has a disk limit or is always on. */
export function withAlwaysOn(platform: Platform, settings: AlwaysOnSettings): Rockpool {
  const { diskLimitBytes: limitBytes, storeBytes, report, isForEverybody } = settings;
  const { blobs, clock } = platform;
  // An agent that serves everybody does not spare pinned files, or strangers could fill its disk permanently.
  const countsPins = !isForEverybody;
  const disk = new DiskLimit({
    blobs,
    limitBytes,
    countsPins,
    storeBytes,
    report,
    engine: () => engine,
  });
  const engine: Engine = new Engine({
    ...platform,
    blobs: disk.blobs,
    fetchesOnRequest: true,
    readsAllFiles: true,
  });
  const log = logOf(engine.platform, 'always-on');
  const inBackground = (work: Promise<unknown>) =>
    log.spawn(work, 'Upkeep has failed, and is tried again at the next check.');
  const offering: DevicePlugin = {
    onOnline: () => inBackground(offer.offer()),
    onServerFrame: (frame) => inBackground(offer.onPush(frame)),
  };
  const openOffer = first({ name: 'open-offer', actions: {} }, () => offering);
  const rockpool = rockpoolOf(engine, isForEverybody ? [openOffer] : []);
  const offer = new PoolHostingOffer(engine, rockpool, report);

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
    if (isForEverybody) offering.onOnline?.();
    updateSoon();
  };
  let cancelCheck = clock.after(ALWAYS_ON_CHECK_MS, check);
  const unsubscribe = rockpool.subscribe(updateSoon);
  const fileOf = (poolId: Id, entryId: Id) => engine.openPools.get(poolId)?.files.ofEntry(entryId);

  return {
    ...rockpool,
    async offerFile(poolId, source, options) {
      const offered = await offerWithinLimit(rockpool, disk, [poolId, source, options]);
      if (!offered.ok) return offered;
      const file = engine.swarm.file(fileOf(poolId, offered.value.entryId)?.id ?? '');
      // If this device has downloaded the same file before, it counts from now on as its own offer, not as a download.
      if (file?.wanted) {
        file.wanted = false;
        await file.save().catch(log.warning('An own offer still counts as a download.'));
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
