// Waits until recipients have the files that a command has offered, and meanwhile checks that the originals are intact.

import type { FileEntry, Id, PoolView } from '@rockpool/client-core';
import { deliveryStatus } from '@rockpool/client-core/for-commands';
import type { AgentProgress } from '../../agent/control-messages.ts';
import { allPools, fileEntries, recipients } from '../../agent/pool-facts.ts';
import type { RequestContext } from '../../agent/request.ts';
import { throwIfRefused, waitForView } from '../../agent/wait-for-view.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { isMailboxUnavailable } from '../mailbox/requests.ts';
import { limitedProgress } from './limited-progress.ts';
import { checkOriginals } from './lost-originals.ts';

/** One progress event has at most this many names in `withoutSpace`. */
const WITHOUT_SPACE_MAX = 10;
const CHECK_INTERVAL_MS = 1000;
/** Checking a large folder takes seconds, so the pause after a check lasts this many times as long as the check. */
const CHECK_PAUSE_FACTOR = 20;

/**
 * Reports progress, and resolves when each file is complete on a recipient's device, or as soon as the original of a
 * file is lost.
 */
export async function waitForDelivery(
  request: {
    readonly pool: Id;
    readonly entries: readonly Id[];
    readonly device?: Id;
    readonly orMailbox?: boolean;
  },
  { rockpool, clock, caller }: RequestContext,
): Promise<null> {
  const pending = new Set(request.entries);
  const onProgress = limitedProgress(clock, caller);
  const poolNow = () => allPools(rockpool.view()).find(({ id }) => id === request.pool);
  const pendingIn = (pool?: PoolView) => fileEntries(pool).filter(({ id }) => pending.has(id));
  const check = async () => {
    const startMs = clock.nowMs();
    await checkOriginals(rockpool, request.pool, pendingIn(poolNow()));
    const pauseMs = Math.max(CHECK_INTERVAL_MS, CHECK_PAUSE_FACTOR * (clock.nowMs() - startMs));
    if (pending.size > 0) cancelCheck = clock.after(pauseMs, check);
  };
  let cancelCheck = clock.after(CHECK_INTERVAL_MS, check);
  try {
    return await waitForView(rockpool, caller.gone, (view) => {
      const pool = poolNow();
      const files = pendingIn(pool);
      if (pool === undefined || files.length < pending.size) throw new AgentError('ENTRY_UNKNOWN');
      const awaited = recipients(pool, request.device);
      const progress = files.map((entry) => ({
        ...deliveryProgress(entry, request.device),
        ...awaited,
        ...(request.orMailbox && inMailbox(entry, pool, awaited.online)),
      }));
      for (const event of progress) {
        onProgress(event);
        if (event.devices > 0 || event.mailbox === 'left') pending.delete(event.entry);
      }
      const isLost = progress.some((it) => it.isOriginalLost && pending.has(it.entry));
      if (pending.size === 0 || isLost) return null;
      throwIfRefused(view);
      return undefined;
    });
  } finally {
    pending.clear();
    cancelCheck();
  }
}

/**
 * Returns the mailbox fields of a progress event. While no recipient is online, `bytes` counts the bytes uploaded to
 * the mailbox.
 */
function inMailbox(entry: FileEntry, pool: PoolView, online: number): Partial<AgentProgress> {
  if (deliveryStatus(entry, pool)?.isUploaded) return { mailbox: 'left' };
  const file = pool.mailbox?.files[entry.id];
  if (file?.state === 'tooLarge' || file?.state === 'noRoom') return { mailbox: file.state };
  const isAlone = pool.members.flatMap(({ devices }) => devices).length === 1;
  if (online > 0 || isAlone || isMailboxUnavailable(pool)) return {};
  return { mailbox: 'uploading', ...(file?.state === 'uploading' && { bytes: file.bytes }) };
}

function deliveryProgress(entry: FileEntry, device?: Id): Omit<AgentProgress, 'online'> {
  const { id, name, size, transfer } = entry;
  const { bytesPerSecond, holders = [], isOriginalLost, withoutSpace } = transfer;
  let { delivery } = transfer;
  if (device !== undefined && holders.includes(device)) delivery = { devices: 1, bytes: size };
  // The progress is reset, because the delivered bytes may belong to a device other than `device`.
  else if (device !== undefined && delivery.devices > 0) delivery = { devices: 0, bytes: 0 };
  // A lost original is reported only if no other device has the file, because another device of the person could still
  // deliver the file.
  const lost = isOriginalLost &&
    delivery.devices === 0 &&
    holders.length === 0 && { isOriginalLost };
  const lacking = withoutSpace && { withoutSpace: withoutSpace.slice(0, WITHOUT_SPACE_MAX) };
  return { entry: id, name, size, bytesPerSecond, ...delivery, ...lost, ...lacking };
}
