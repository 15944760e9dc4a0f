// `rockpool files cache`: shows the space that files take, and changes its limits.

import { parseSize, UsageError } from '@rockpool/cli';
import { bytesInWords, countInWords } from '@rockpool/client-core';
import { textTable } from '../../cli/text-table.ts';
import { jsonLine } from '../../platform/plain-text.ts';
import type { CacheUse, PoolUse } from './file-types.ts';
import type { FilesAction } from './files-action.ts';
import { FILES, listOf } from './requests.ts';

const NO_LIMIT = Number.MAX_SAFE_INTEGER;

export const cacheAction: FilesAction = (
  _,
  { limit, free, 'ask-above': ask, from, pool = from },
) => {
  if (pool !== undefined && limit !== undefined) {
    throw new UsageError('--limit applies to all pools together, so leave out --pool');
  }
  const changes = {
    ...(limit !== undefined && { limitBytes: sizeOf('--limit', limit, 'none') }),
    ...(free !== undefined && { freeBytes: sizeOf('--free', free, 'all') }),
    ...(ask !== undefined && {
      askAboveBytes: ask === 'default' && pool ? null : sizeOf('--ask-above', ask, 'none'),
    }),
  };
  return async ({ agent, source, line, json }) => {
    const use = await agent.request(FILES.cache, { ...source, ...changes });
    const all = await listOf(agent, { of: 'cache' });
    const pools = all.filter((it) => it.pool.id === (source.pool ?? it.pool.id));
    if (json) return line.printResult(jsonLine({ event: 'cache', ...use, pools }));
    line.printResult(summaryOf(use));
    if (pools.length > 0) line.printResult(`\n${poolTable(pools)}`);
  };
};

function sizeOf(option: string, typed: string, unlimited: string): number {
  const bytes = typed === unlimited ? NO_LIMIT : typed === '0' ? 0 : parseSize(typed);
  if (bytes !== undefined) return bytes;
  throw new UsageError(`${option} takes a size with its unit, such as 2GB, or ${unlimited}`);
}

function summaryOf(use: CacheUse): string {
  const { bytes, files, freeableBytes, limitBytes, askAboveBytes, freeBytes, freedBytes } = use;
  const limit = limitBytes === NO_LIMIT ? 'no limit' : `a limit of ${bytesInWords(limitBytes)}`;
  const comingBytesMax = Math.min(askAboveBytes, limitBytes);
  return [
    freedBytes !== undefined && `Freed ${bytesInWords(freedBytes)}.`,
    `The cache has ${countInWords(files, 'file', 'files')} with ${bytesInWords(bytes)}, and ${limit}; ${bytesInWords(freeableBytes)} can be freed.`,
    freeBytes !== undefined && `The disk has ${bytesInWords(freeBytes)} free.`,
    comingBytesMax !== NO_LIMIT &&
      `Files above ${bytesInWords(comingBytesMax)} come only on request, except from your own devices.`,
  ]
    .filter(Boolean)
    .join('\n');
}

function poolTable(pools: readonly PoolUse[]): string {
  return textTable(
    ['pool', 'files', 'size', 'can be freed', 'asks above'],
    pools.map(({ pool, files, bytes, freeableBytes, askAboveBytes: ask }) => [
      pool.name,
      String(files),
      bytesInWords(bytes),
      bytesInWords(freeableBytes),
      ask === undefined ? '-' : ask === NO_LIMIT ? 'never' : bytesInWords(ask),
    ]),
  );
}
