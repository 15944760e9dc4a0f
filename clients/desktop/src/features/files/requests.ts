// Handles the requests that list and manage files, the cache and links.

import type { FileLinkView, Rockpool } from '@rockpool/client-core';
import { unwrap } from '../../agent/change-requests.ts';
import type { Caller } from '../../agent/control-server.ts';
import { waitForView } from '../../agent/wait-for-view.ts';
import type { FileLimits } from './file-limits.ts';
import type { CacheUse, FileRequest, ListedLink, PoolUse } from './file-types.ts';
import { findFile, listFiles, listTransfers, poolNamed } from './list-files.ts';
import type { SavedFiles } from './saved-files.ts';

/** With one more item, a page still fits into a frame. */
const PAGE_BYTES = 128 * 1024;

interface Context {
  readonly rockpool: Rockpool;
  readonly saved: SavedFiles;
  readonly limits: FileLimits;
}

type RequestOf<Op> = Extract<FileRequest, { op: Op }>;

/** What remains of each connection's list, the next item last. */
const lists = new WeakMap<Caller, unknown[]>();

export async function answerAboutFiles(
  context: Context,
  request: FileRequest,
  caller: Caller,
): Promise<unknown> {
  const { rockpool } = context;
  switch (request.op) {
    case 'list':
      lists.set(caller, (await itemsOf(rockpool, request, caller.gone)).toReversed());
      return null;
    case 'listPage':
      return nextPage(lists.get(caller) ?? []);
    case 'findFile':
      return findFile(rockpool, caller.gone, request);
    case 'changeFile':
      await changeFile(context, request);
      return null;
    case 'cache':
      return changeCache(context, request);
    case 'ownPool':
      return waitForView(rockpool, caller.gone, ({ ownPool }) => ownPool?.id);
    case 'link': {
      const { pool, entry, lifeMs, isOnce } = request;
      const made = await rockpool.createFileLink(pool, entry, { lifeMs, isOnce });
      return listedLink(rockpool, unwrap(made));
    }
    case 'unlink':
      return unwrap(await rockpool.revokeFileLink(request.id)) ?? null;
  }
}

async function itemsOf(
  rockpool: Rockpool,
  { of, pool }: RequestOf<'list'>,
  gone: AbortSignal,
): Promise<readonly unknown[]> {
  if (of === 'files') return listFiles(rockpool, gone, pool);
  if (of === 'history') return listTransfers(rockpool, pool);
  if (of === 'cache') return useByPool(rockpool);
  const links = unwrap(await rockpool.fileLinks()).filter(
    (it) => it.poolId === (pool ?? it.poolId),
  );
  return links.map((link) => listedLink(rockpool, link));
}

function listedLink(rockpool: Rockpool, { poolId, entryId, ...link }: FileLinkView): ListedLink {
  return { ...link, pool: poolNamed(rockpool.view(), poolId), entry: entryId };
}

function nextPage(rest: unknown[]): readonly unknown[] {
  const page: unknown[] = [];
  for (let bytes = 0; bytes < PAGE_BYTES && rest.length > 0; ) {
    page.push(rest.pop());
    bytes += Buffer.byteLength(JSON.stringify(page.at(-1)));
  }
  return page;
}

async function changeFile(
  { rockpool, saved }: Context,
  { action, pool, entry }: RequestOf<'changeFile'>,
): Promise<void> {
  if (action === 'get') return unwrap(await rockpool.fetchFile(pool, entry));
  if (action === 'pause') return unwrap(await rockpool.pauseFile(pool, entry));
  if (action === 'retract') return unwrap(await rockpool.retract(pool, entry));
  if (action !== 'delete') return unwrap(await rockpool.keepFile(pool, entry, action === 'keep'));
  unwrap(await rockpool.deleteFileHere(pool, entry));
  // Otherwise the next `receive` would download it again.
  await saved.markSaved(pool, entry);
}

async function changeCache(
  { rockpool, limits }: Context,
  { pool, limitBytes, askAboveBytes, freeBytes: toFree }: RequestOf<'cache'>,
): Promise<CacheUse> {
  if (limitBytes !== undefined) unwrap(await rockpool.setFileSettings({ cacheBytes: limitBytes }));
  if (askAboveBytes !== undefined) await setAskAbove(rockpool, askAboveBytes, pool);
  await limits.load();
  const freed = toFree === undefined ? {} : unwrap(await rockpool.freeUp(toFree, pool));
  const { settings, pools: _, ...use } = unwrap(await rockpool.storage());
  return {
    ...use,
    ...freed,
    limitBytes: settings.cacheBytes,
    askAboveBytes: settings.askAboveBytes,
  };
}

async function setAskAbove(rockpool: Rockpool, bytes: number | null, pool: string | undefined) {
  if (pool === undefined) {
    return unwrap(await rockpool.setFileSettings(bytes === null ? {} : { askAboveBytes: bytes }));
  }
  const { [pool]: _, ...others } = unwrap(await rockpool.storage()).settings.askAboveBytesByPool;
  const askAboveBytesByPool = bytes === null ? others : { ...others, [pool]: bytes };
  return unwrap(await rockpool.setFileSettings({ askAboveBytesByPool }));
}

/** Includes pools without files that have their own limit. */
async function useByPool(rockpool: Rockpool): Promise<readonly PoolUse[]> {
  const { pools, settings } = unwrap(await rockpool.storage());
  const uses = new Map(pools.map(({ poolId, ...use }) => [poolId, use]));
  const ids = new Set([...uses.keys(), ...Object.keys(settings.askAboveBytesByPool)]);
  return Array.from(ids, (id) => {
    const askAboveBytes = settings.askAboveBytesByPool[id];
    return {
      pool: poolNamed(rockpool.view(), id),
      ...(uses.get(id) ?? { bytes: 0, freeableBytes: 0, files: 0 }),
      ...(askAboveBytes !== undefined && { askAboveBytes }),
    };
  });
}
