// Lists and finds the files of pools, and the history of transfers.

import type { ClientView, FileEntry, Id, PoolView, Rockpool } from '@rockpool/client-core';
import { withSlashes } from '@rockpool/system/paths';
import { isBlocked, shortMessageId } from '../../agent/find-messages.ts';
import { allPools, hasAllFiles } from '../../agent/pool-facts.ts';
import { unwrap } from '../../agent/request.ts';
import { waitForView } from '../../agent/wait-for-view.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import type { FileState, ListedFile, ListedLastCopy, ListedTransfer } from './file-types.ts';
import { checkOriginals } from './lost-originals.ts';

const NAMES_SHOWN_MAX = 5;

/** Returns the files of all pools, or of the pool `only`, oldest first. */
export async function listFiles(rockpool: Rockpool, gone: AbortSignal, only?: Id) {
  for (const pool of await waitForPoolFiles(rockpool, gone, only)) {
    await checkOriginals(rockpool, pool.id, pool.files);
  }
  return filesOf(await waitForPoolFiles(rockpool, gone, only)).map(listedFile);
}

export async function listLastCopies(
  rockpool: Rockpool,
  gone: AbortSignal,
  only?: Id,
): Promise<readonly ListedLastCopy[]> {
  const copies = unwrap(await rockpool.lastCopies(only));
  const pools = await waitForPoolFiles(rockpool, gone, undefined);
  const shown = new Map(
    pools.flatMap((pool) => pool.files.map((entry) => [entry.id, { pool, entry }] as const)),
  );
  return copies.flatMap(({ entryId, isOnlyHere, isNeeded }) => {
    const file = shown.get(entryId);
    return file
      ? { ...listedFile(file), ...(isOnlyHere && { isOnlyHere }), ...(isNeeded && { isNeeded }) }
      : [];
  });
}

/** Finds a file by its id or name. A matching id takes precedence, because a sender can choose any name. */
export async function findFile(
  rockpool: Rockpool,
  gone: AbortSignal,
  { choice, pool: only }: { readonly choice: string; readonly pool?: Id },
): Promise<ListedFile> {
  const files = filesOf(await waitForPoolFiles(rockpool, gone, only));
  const id = choice.trim().toLowerCase();
  const name = withSlashes(choice).normalize().replace(/\/+$/, '');
  const byId = files.filter(({ entry }) => entry.id === id || shortMessageId(entry.id) === id);
  const byName = files.filter(({ entry }) => nameOf(entry).normalize() === name);
  const [found, ...more] = byId.length > 0 ? byId : byName;
  if (found === undefined) throw new AgentError('FILE_UNKNOWN', choice);
  if (more.length === 0) {
    await checkOriginals(rockpool, found.pool.id, [found.entry]);
    const now = filesOf(await waitForPoolFiles(rockpool, gone, found.pool.id));
    return listedFile(now.find(({ entry }) => entry.id === found.entry.id) ?? found);
  }
  const ids = [found, ...more].slice(-NAMES_SHOWN_MAX).map(({ pool, entry }) => {
    return `${byId.length > 0 ? entry.id : shortMessageId(entry.id)} in ${pool.name}`;
  });
  throw new AgentError('FILE_AMBIGUOUS', `"${choice}": the newest are ${ids.join(', ')}.`);
}

function waitForPoolFiles(rockpool: Rockpool, gone: AbortSignal, only: Id | undefined) {
  return waitForView(rockpool, gone, (view) => {
    const pools = allPools(view).filter(({ id }) => id === (only ?? id));
    return pools.every((pool) => hasAllFiles(rockpool, pool)) ? pools : undefined;
  });
}

function filesOf(pools: readonly PoolView[]) {
  return pools
    .flatMap((pool) => pool.files.map((entry) => ({ pool, entry })))
    .filter((file) => !isBlocked(file))
    .sort((a, b) => a.entry.timeMs - b.entry.timeMs);
}

function nameOf({ folder, name }: FileEntry): string {
  return folder?.name ?? name;
}

function listedFile({ pool, entry }: { pool: PoolView; entry: FileEntry }): ListedFile {
  const { holders = [], bytesHeld, isKept, isUnsent } = entry.transfer;
  const devices = new Set(holders);
  const people = pool.members.filter((it) => it.devices.some((one) => devices.has(one.deviceId)));
  return {
    pool: { id: pool.id, name: pool.name },
    entry: entry.id,
    shortId: shortMessageId(entry.id),
    name: nameOf(entry),
    size: entry.size,
    ...(entry.folder && { files: entry.folder.files }),
    from: { id: entry.author.userId, name: entry.author.name },
    timeMs: entry.timeMs,
    state: stateOf(entry.transfer),
    bytes: bytesHeld,
    devices: holders.length,
    holders: people.slice(0, NAMES_SHOWN_MAX).map(({ name }) => name),
    ...(isKept && { isKept }),
    ...(isUnsent && { isUnsent }),
    ...(entry.whisperTo && { isWhisper: true }),
  };
}

function stateOf(transfer: FileEntry['transfer']): FileState {
  if (transfer.state === 'complete') return transfer.isOriginal ? 'original' : 'here';
  if (transfer.isOriginalLost) return 'originalLost';
  if (transfer.isPaused) return 'paused';
  return transfer.onRequest ? 'onRequest' : transfer.state;
}

export function poolNamed(view: ClientView, id: Id) {
  return { id, name: allPools(view).find((pool) => pool.id === id)?.name ?? 'A former pool' };
}

/** Returns the history of transfers, oldest first. */
export function listTransfers(rockpool: Rockpool, only?: Id): readonly ListedTransfer[] {
  const view = rockpool.view();
  const transfers = rockpool.transfers().filter(({ poolId }) => poolId === (only ?? poolId));
  return transfers.reverse().map(({ poolId, deviceId, entryId, ...transfer }) => {
    const device = view.me?.devices.find((it) => it.deviceId === deviceId);
    return {
      ...transfer,
      pool: poolNamed(view, poolId),
      device: { id: deviceId, name: device?.name ?? device?.kind ?? 'A former device' },
      isThisDevice: device?.isThis === true,
      ...(entryId !== undefined && { entry: entryId, shortId: shortMessageId(entryId) }),
    };
  });
}
