// A pool with a folder and files in each state that needs a decision, and the engine's answers about files.

import {
  type ClientView,
  type FileEntry,
  type FileLinkView,
  type FolderMember,
  type PoolView,
  packFolder,
  type Rockpool,
} from '@rockpool/client-core';
import { utf8 } from '@rockpool/protocol';
import { DAY_MS, NOW_MS } from './own-devices.ts';

const FOLDER_ID = 'folder';
const PATHS = [
  'notes: day 1.txt',
  'Route.gpx',
  ...Array.from({ length: 2000 }, (_, at) => `2026/IMG_${1000 + at}.jpg`),
];

export function fileScenes(home: ClientView, pool: PoolView): Record<string, ClientView> {
  const [receiving, own, asked] = pool.files;
  if (!receiving || !own || !asked) throw new Error('the example pool needs three files');
  const like = (entry: FileEntry, name: string, transfer: Partial<FileEntry['transfer']>) => ({
    ...entry,
    id: name.replace(/\W/g, ''),
    name,
    transfer: { ...entry.transfer, ...transfer },
  });
  const files: FileEntry[] = [
    like(own, 'film.mov', { state: 'waiting', onRequest: true, isOriginalLost: true, sources: [] }),
    like(receiving, 'maps.zip', { state: 'failed', failure: 'STORE_FULL', sources: [] }),
    like(receiving, 'harbour.mp4', {
      state: 'waiting',
      onRequest: true,
      isPaused: true,
      peopleOnline: 1,
      sources: [],
    }),
    {
      ...like(asked, FOLDER_ID, { bytesHeld: 0, peopleOnline: 2 }),
      folder: { name: 'Island', files: PATHS.length },
    },
    own,
  ];
  const photos = [0, 1, 2, 3, 4].map(
    (index): FileEntry => ({
      ...like(receiving, `IMG_${index}.${index === 4 ? 'mp4' : 'jpg'}`, {}),
      mediaType: index === 4 ? 'video/mp4' : 'image/jpeg',
      size: 2_400_000,
      transfer: { ...receiving.transfer, bytesHeld: 900_000 },
      preview: { width: 4000, height: 3000, ...(index === 4 && { durationMs: 83_000 }) },
      album: { id: 'album', index, count: 5 },
    }),
  );
  const voice: FileEntry = {
    ...like(asked, 'voice.webm', { bytesHeld: 0 }),
    mediaType: 'audio/webm',
    size: 48_000,
    preview: {
      durationMs: 12_000,
      waveform: Array.from({ length: 40 }, (_, at) => (at * 97) % 256),
    },
  };
  return {
    album: { ...home, pools: [{ ...pool, entries: photos, files: photos }] },
    voice: { ...home, pools: [{ ...pool, entries: [voice], files: [voice] }] },
    files: { ...home, pools: [{ ...pool, entries: files, files }, ...home.pools.slice(1)] },
  };
}

/** `spell` changes each name in it. */
export function exampleFolder(spell = (name: string) => name) {
  const members = PATHS.map(
    (path): FolderMember => ({
      path: utf8(spell(path)),
      kind: 'file',
      size: 949_000,
      modifiedMs: NOW_MS,
      read: async (_offset, length) => new Uint8Array(length),
    }),
  );
  return packFolder(spell('Island'), members);
}

const settings = {
  cacheBytes: 20_000_000_000,
  askAboveBytes: 2 ** 30,
  askAboveMeteredBytes: 10_000_000,
  askAboveBytesByPool: {},
};
const pools = [
  { poolId: 'p1', bytes: 7_100_000_000, freeableBytes: 5_300_000_000, files: 212 },
  { poolId: 'p2', bytes: 300_000_000, freeableBytes: 0, files: 3 },
];
const use = { bytes: 7_400_000_000, freeableBytes: 5_300_000_000, files: 215 };

export function fileAnswers(refuse: Rockpool['openFile']) {
  const links: FileLinkView[] = [];
  return {
    openFile: async (poolId, entryId) =>
      entryId === FOLDER_ID ? exampleFolder() : refuse(poolId, entryId),
    storage: async () => ({ ok: true, value: { ...use, settings, pools } }),
    fileSettings: async () => ({ ok: true, value: settings }),
    async createFileLink(poolId, entryId, { isOnce }) {
      const link = `http://localhost:8080/#${'pGF2AWRwb29sghk0'.repeat(6)}`;
      const file = { poolId, entryId, name: 'packing-list.pdf', size: 182_400 };
      const id = String(links.length);
      const value = { ...file, id, link, isOnce, expiresMs: NOW_MS + 7 * DAY_MS, downloads: 0 };
      links.push(value);
      return { ok: true, value };
    },
    fileLinks: async () => ({ ok: true, value: [...links] }),
  } satisfies Partial<Rockpool>;
}
