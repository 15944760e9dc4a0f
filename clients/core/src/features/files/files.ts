// Connects the actions for files, the file cache and the history of transfers to the engine.

import { succeeded } from '../../base/result.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { AsyncActionResult, DevicePluginOf, PoolPluginOf } from '../../engine/feature.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { summaryFingerprintOf } from '../../pool/sleep/summary.ts';
import type { Id } from '../../view/entries.ts';
import type { files } from './api.ts';
import { failed } from './api.ts';
import { FileCache } from './file-cache.ts';
import { offerFile, openFile } from './offer-file.ts';
import { outgoingFiles } from './outgoing-files.ts';
import { previewAggregator, readPreview } from './previews.ts';
import { TransferHistory } from './transfer-history.ts';

export function start(
  engine: FeatureContext,
  { values, scope }: SignIn,
): DevicePluginOf<typeof files, OpenPool> {
  const { swarm } = engine;
  const cache = new FileCache(engine, scope);
  const history = new TransferHistory(engine, scope, values);
  return {
    load: async () => cache.checkSoon(),
    actions: {
      ...outgoingFiles(engine),
      storage: async () => succeeded(await cache.withAllOffers(() => cache.view())),
      lastCopies: async (poolId) =>
        succeeded(await cache.withAllOffers(() => cache.lastCopies(poolId))),
      freeUp: async (bytes, poolId, withSent) =>
        succeeded({
          freedBytes: await cache.withAllOffers(() => cache.freeUp(bytes, poolId, withSent)),
        }),
      fileSettings: () => succeeded(swarm.settings.current),
      setFileSettings: async (changes) => {
        if (!(await swarm.settings.change(changes))) return failed('SIZE_INVALID');
        cache.checkSoon();
        return succeeded();
      },
      transfers: () => history.list(),
    },
    me: () => cache.excess,
    pool: (openPool, summary) => {
      if (
        summary?.memos.files?.hasOffers &&
        summary.basis !== summaryFingerprintOf(engine.chains, openPool.ref, openPool.self.device)
      )
        cache.onChainsChanged();
      return poolPlugin(engine, openPool, cache, history);
    },
    onFileChanged: () => cache.checkSoon(),
    onDownloaded: (fileId) => history.onDownloaded(fileId),
    onUploaded: (fileId, pool) => {
      cache.checkSoon();
      history.onUploaded(fileId, pool);
    },
    onDeleted: () => {
      cache.checkSoon();
      history.forgetting.request();
    },
    onValuesChanged: (section, keys, from) => {
      if (section === 'transfer' && from !== undefined) history.onReceived(keys);
    },
  };
}

function poolPlugin(
  engine: FeatureContext,
  openPool: OpenPool,
  cache: FileCache,
  history: TransferHistory,
): PoolPluginOf<typeof files> {
  const { swarm } = engine;
  async function withFile(entryId: Id, run: (fileId: string) => unknown): AsyncActionResult {
    const file = openPool.files.ofEntry(entryId);
    if (file === undefined) return failed('MESSAGE_UNKNOWN');
    await run(file.id);
    return succeeded();
  }
  let backedUp: readonly Id[] | undefined;
  openPool.events.on('membersChanged', () => cache.onDevicesChanged());
  openPool.events.on('published', ({ backup }) => {
    if (backup?.files !== backedUp) cache.checkSoon();
    backedUp = backup?.files;
  });
  openPool.events.on(
    'sent',
    (entryId) => void history.track(openPool, entryId, { direction: 'sent' }),
  );
  return {
    aggregator: previewAggregator,
    summary: () => ({
      memos: {
        files: { hasOffers: openPool.history.hasSettled || [...openPool.files.all()].length > 0 },
      },
    }),
    actions: {
      offerFile: (source, options) => offerFile(engine, openPool, { ...options, source }),
      openFile: (entryId, options) => openFile(engine, openPool, entryId, options),
      readOlderFiles: async () => {
        await openPool.allFiles();
        return succeeded();
      },
      readPreview: async (entryId) => succeeded((await readPreview(openPool, entryId)) ?? {}),
      fetchFile: async (entryId) =>
        (await openPool.files.fetch(entryId)) ? succeeded() : failed('CHAIN_UNKNOWN'),
      pauseFile: (entryId) => withFile(entryId, (id) => swarm.pause(id, true)),
      deleteFileHere: async (entryId, options) => {
        const file = swarm.file(openPool.files.ofEntry(entryId)?.id ?? '');
        if (file?.complete && cache.isUnsent(file)) return failed('FILE_UNSENT');
        if (options?.keepsLastCopy && file?.complete && (await cache.isLastCopy(file)))
          return failed('FILE_LAST_COPY');
        const result = await withFile(entryId, (id) => swarm.dropContent(id));
        engine.onDeleted();
        return result;
      },
      keepFile: async (entryId, isKept) => {
        if (isKept) await openPool.files.fetch(entryId);
        return withFile(entryId, (id) => swarm.setKept(id, isKept));
      },
      trackSaved: (entryId, savedAs) =>
        withFile(entryId, () => history.track(openPool, entryId, { savedAs })),
    },
  };
}
