// In a pseudo-language, what people have written gets accents too. Any plain letter is then a text that was forgotten.

import type { Rockpool } from '@rockpool/client-core';
import { accented } from './accented.ts';
import { fakeBoard } from './board-scenes.ts';
import { exampleFolder } from './file-scenes.ts';

const WRITTEN_FIELDS = [
  'name',
  'distinctName',
  'deviceName',
  'nameBefore',
  'text',
  'title',
  'draft',
  'sources',
  'people',
  'savedAs',
  'pool',
  'poolName',
  'by',
];
/** The engine's name, in a field that is otherwise written by people. */
const OWN_POOL_NAME = 'My devices';

export function withPseudoData(rockpool: Rockpool): Rockpool {
  return {
    ...rockpool,
    ...fakeBoard(accented),
    view: () => disguised(rockpool.view()),
    transfers: () => disguised(rockpool.transfers()),
    async openFile(poolId, entryId) {
      const opened = await rockpool.openFile(poolId, entryId);
      // Only the example folder opens.
      return opened.ok ? exampleFolder(accented) : opened;
    },
    search: async (...asked) => disguised(await rockpool.search(...asked)),
    checkConnection: async () => disguised(await rockpool.checkConnection()),
  };
}

/** React needs the same object for the same view. */
const known = new WeakMap<object, unknown>();

function disguised<T>(value: T, field = ''): T {
  if (typeof value === 'string') {
    const isWritten = WRITTEN_FIELDS.includes(field) && value !== OWN_POOL_NAME;
    return (isWritten ? accented(value) : value) as T;
  }
  if (typeof value !== 'object' || value === null || field === 'notices') return value;
  if (!known.has(value)) {
    const copy = Array.isArray(value)
      ? value.map((item) => disguised(item, field))
      : Object.fromEntries(Object.entries(value).map(([key, it]) => [key, disguised(it, key)]));
    known.set(value, copy);
  }
  return known.get(value) as T;
}
