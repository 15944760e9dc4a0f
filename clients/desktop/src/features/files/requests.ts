// Defines the agent's requests that offer, fetch, list and manage files, the file cache and file links.

import type { FileLinkView, FileSource, Id, Rockpool } from '@rockpool/client-core';
import type { SchemaType } from '@rockpool/protocol';
import {
  array,
  FILE_BYTES_MAX,
  FILE_NAME_BYTES_MAX,
  MEDIA_TYPE_BYTES_MAX,
  map,
  oneOf,
  uint,
} from '@rockpool/protocol';
import type { AgentConnection } from '../../agent/control-client.ts';
import type { Caller } from '../../agent/control-server.ts';
import { findPresent } from '../../agent/find-messages.ts';
import type { RequestContext } from '../../agent/request.ts';
import {
  anyId,
  flag,
  NAME_CHARACTERS_MAX,
  noInput,
  orNull,
  PATH_CHARACTERS_MAX,
  Pages,
  passOn,
  request,
  requestTable,
  typedText,
  unwrap,
} from '../../agent/request.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { SLICE_BYTES_MAX } from '../../platform/frames.ts';
import { RECORD_BYTES_MAX } from '../../platform/originals/original.ts';
import type { CacheUse, ListedLink, PoolUse } from './file-types.ts';
import { DELIVERIES_MAX, FILE_ACTIONS } from './file-types.ts';
import { limitedProgress } from './limited-progress.ts';
import { findFile, listFiles, listLastCopies, listTransfers, poolNamed } from './list-files.ts';
import { nextFile, wholeFile } from './next-file.ts';
import { receiveOriginal, receivePipe, receiveSlices } from './offer-requests.ts';
import { waitForDelivery } from './wait-for-delivery.ts';

const file = { pool: anyId, entry: anyId };
const offer = {
  pool: anyId,
  name: typedText(FILE_NAME_BYTES_MAX),
  mediaType: typedText(MEDIA_TYPE_BYTES_MAX),
};
/** `again` makes a new offer even if this device already offers the same file. */
const offerOptions = { replyTo: anyId, whisperTo: anyId, again: flag };
const changeSchema = map({ ...file, action: oneOf(...FILE_ACTIONS) }, { keepsLastCopy: flag });
const sliceSchema = map(
  { ...file, offset: uint(FILE_BYTES_MAX), length: uint(SLICE_BYTES_MAX) },
  { isEarly: flag },
);
/**
 * If `pool` is given, `askAboveBytes` and `freeBytes` apply only to that pool. An `askAboveBytes` of null removes the
 * pool's own limit.
 */
const cacheSchema = map(
  {},
  {
    pool: anyId,
    limitBytes: uint(),
    askAboveBytes: orNull(uint()),
    freeBytes: uint(),
    withSent: flag,
  },
);

const LISTS = {
  files: ({ rockpool, gone }: RequestContext, pool?: Id) => listFiles(rockpool, gone, pool),
  lastCopies: ({ rockpool, gone }: RequestContext, pool?: Id) =>
    listLastCopies(rockpool, gone, pool),
  history: async ({ rockpool }: RequestContext, pool?: Id) => listTransfers(rockpool, pool),
  cache: ({ rockpool }: RequestContext) => useByPool(rockpool),
  links: async ({ rockpool }: RequestContext, pool?: Id) =>
    unwrap(await rockpool.fileLinks())
      .filter(({ poolId }) => poolId === (pool ?? poolId))
      .map((link) => listedLink(rockpool, link)),
};
const pages = new Pages<unknown>();

export const FILES = requestTable({
  /** Offers a file of known size. The agent reads the file from the command, slice by slice. */
  offer: request(map({ ...offer, size: uint(FILE_BYTES_MAX) }, offerOptions), receiveSlices),
  /** Offers data of unknown size. The agent reads slices from the command until a slice is shorter than requested. */
  offerPipe: request(map(offer, offerOptions), receivePipe),
  /**
   * Offers a file or folder by its location on disk. The agent reads the description of the original from the command,
   * then reads the original itself. Returns null if the agent cannot read the original.
   */
  offerOriginal: request(
    map({ ...offer, recordBytes: uint(RECORD_BYTES_MAX), isInPlace: flag }, offerOptions),
    receiveOriginal,
  ),
  /**
   * Waits until each file is complete on a recipient's device (or on the person's own `device`, if given), or until an
   * original is lost. With `orMailbox`, a file in the mailbox also counts as delivered.
   */
  delivery: request(
    map({ pool: anyId, entries: array(anyId, DELIVERIES_MAX) }, { device: anyId, orMailbox: flag }),
    waitForDelivery,
  ),
  /**
   * Returns the next file that no command has saved. If there is no such file and `wait` is set, waits until somebody
   * offers a file. With `isOnce`, the request does not wait for files that no connected device sends.
   */
  next: request(map({ wait: flag }, { pool: anyId, isOnce: flag }), (input, context) =>
    nextFile({ ...context, ...input, onProgress: limitedProgress(context.clock, context.caller) }),
  ),
  /** Downloads the file of the given message, and waits until the file is complete. */
  file: request(map({ message: anyId }, { pool: anyId }), async (choice, context) => {
    const onProgress = limitedProgress(context.clock, context.caller);
    return wholeFile(context, await findPresent(context, choice), context.gone, onProgress);
  }),
  /** Returns a slice of a file. With `isEarly`, the file need not be complete, and the agent downloads the requested slice. */
  slice: request(sliceSchema, readSlice),
  /** Returns the part of a file that can be copied already, or null if the file is complete. */
  verified: request(map(file), async ({ pool, entry }, { rockpool }) => {
    return unwrap(await rockpool.openFile(pool, entry, { isEarly: true })).verified ?? null;
  }),
  /**
   * Records that a command has saved a file. With `isOnlyNoted`, the path is added to the transfer history, but `next`
   * still returns the file.
   */
  saved: request(
    map(file, { path: typedText(PATH_CHARACTERS_MAX), isOnlyNoted: flag }),
    async ({ pool, entry, path, isOnlyNoted }, { rockpool, saved }) => {
      if (!isOnlyNoted) await saved.markSaved(pool, entry);
      // The result is ignored, because the file is saved even if the history cannot record the path.
      if (path) await rockpool.trackSaved(pool, entry, path);
    },
  ),
  /** Opens a list, which the command then reads with `listPage`. A connection has only one open list at a time. */
  list: request(
    map({ of: oneOf('files', 'history', 'cache', 'links', 'lastCopies') }, { pool: anyId }),
    async ({ of, pool }, context) => pages.open(context.caller, await LISTS[of](context, pool)),
  ),
  /** Returns the next items of the connection's open list, or an empty array at the end of the list. */
  listPage: request(noInput, (_, { caller }) => pages.next(caller)),
  /** Finds a file by its whole or short id, or by its name. */
  findFile: request(
    map({ choice: typedText(NAME_CHARACTERS_MAX) }, { pool: anyId }),
    (input, { rockpool, gone }) => findFile(rockpool, gone, input),
  ),
  changeFile: request(changeSchema, changeFile),
  /** Applies the given changes to the file cache, and returns the resulting usage and limits. */
  cache: request(cacheSchema, changeCache),
  link: request(
    map({ ...file, lifeMs: uint(), isOnce: flag }),
    async ({ pool, entry, ...options }, { rockpool }) =>
      listedLink(rockpool, unwrap(await rockpool.createFileLink(pool, entry, options))),
  ),
  unlink: passOn('revokeFileLink', ['id', anyId]),
});

/** Fetches all pages of a list. */
export async function listOf<Name extends keyof typeof LISTS>(
  agent: AgentConnection,
  input: { readonly of: Name; readonly pool?: string },
) {
  await agent.request(FILES.list, input);
  const items: unknown[] = [];
  for (;;) {
    const page = await agent.request(FILES.listPage, {});
    if (page.length === 0) return items as Awaited<ReturnType<(typeof LISTS)[Name]>>;
    items.push(...page);
  }
}

/** Caches the file that each connection read last, because opening an original folder checks every file in the folder. */
const opened = new WeakMap<Caller, { readonly key: string; readonly file: FileSource }>();

async function readSlice(
  { pool, entry, offset, length, isEarly = false }: SchemaType<typeof sliceSchema>,
  { rockpool, caller }: RequestContext,
): Promise<Uint8Array> {
  const open = async () => unwrap(await rockpool.openFile(pool, entry, { isEarly }));
  const key = `${pool}/${entry}`;
  const last = opened.get(caller);
  const file = last?.key === key ? last.file : await open();
  opened.set(caller, { key, file });
  try {
    return await file.read(offset, Math.max(0, Math.min(length, file.size - offset)));
  } catch (cause) {
    opened.delete(caller);
    // If the original is lost, opening the file again throws the specific error for that case.
    await open();
    throw new AgentError(isEarly ? 'FILE_UNAVAILABLE' : 'ENTRY_UNKNOWN', '', { cause });
  }
}

function listedLink(rockpool: Rockpool, { poolId, entryId, ...link }: FileLinkView): ListedLink {
  return { ...link, pool: poolNamed(rockpool.view(), poolId), entry: entryId };
}

async function changeFile(
  { action, pool, entry, keepsLastCopy = false }: SchemaType<typeof changeSchema>,
  { rockpool, saved }: RequestContext,
): Promise<void> {
  if (action === 'get') return unwrap(await rockpool.fetchFile(pool, entry));
  if (action === 'pause') return unwrap(await rockpool.pauseFile(pool, entry));
  if (action === 'retract') return unwrap(await rockpool.retract(pool, entry));
  if (action !== 'delete') return unwrap(await rockpool.keepFile(pool, entry, action === 'keep'));
  unwrap(await rockpool.deleteFileHere(pool, entry, { keepsLastCopy }));
  // The deleted file is marked as saved, because the next `rockpool receive` would otherwise download the file again.
  await saved.markSaved(pool, entry);
}

async function changeCache(
  { pool, limitBytes, askAboveBytes, freeBytes: toFree, withSent }: SchemaType<typeof cacheSchema>,
  { rockpool, fileLimits }: RequestContext,
): Promise<CacheUse> {
  if (limitBytes !== undefined) unwrap(await rockpool.setFileSettings({ cacheBytes: limitBytes }));
  if (askAboveBytes !== undefined) await setAskAbove(rockpool, askAboveBytes, pool);
  await fileLimits.load();
  const freed = toFree === undefined ? {} : unwrap(await rockpool.freeUp(toFree, pool, withSent));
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
  const { [pool]: _, ...others } = unwrap(await rockpool.fileSettings()).askAboveBytesByPool;
  const askAboveBytesByPool = bytes === null ? others : { ...others, [pool]: bytes };
  return unwrap(await rockpool.setFileSettings({ askAboveBytesByPool }));
}

/** Returns the cache usage of each pool, including pools that have no files but have their own size limit. */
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
