// Saves a received folder, or one of its files.

import { type ActionResult, type FileEntry, type Id, safeFileName } from '@rockpool/client-core';
import type { AppServices } from '../../../platform/services.ts';
import { pickFolder } from '../../../shell/composer/pick-folder.ts';
import { fileName } from '../../../ui/file-name.ts';
import { saveByAgent } from '../../window/agent-work.ts';
import { saveContent, saveFailed, slicesOf } from '../save-to-disk.ts';
import { type SaveOptions, saveZip } from '../save-zip.ts';
import type { ReceivedMember } from './received-folder.ts';
import { type WrittenFolder, writeFolder } from './write-folder.ts';

/** If the folder is fully downloaded, a larger file is saved straight from the browser's storage, not via memory. */
const IN_MEMORY_BYTES_MAX = 64 * 1024 * 1024;
const PROGRESS_MS = 100;

export interface Received {
  readonly poolId: Id;
  readonly entry: FileEntry;
  readonly members: readonly ReceivedMember[];
}

/** The value is undefined if the person cancelled the saving. */
type Saved = ActionResult<WrittenFolder | undefined>;

export async function saveFileOfFolder(
  { rockpool, blobs }: AppServices,
  { poolId, entry }: Received,
  { names, size, offset, read }: ReceivedMember,
): Promise<Saved> {
  const asBlob = async () => {
    const opened =
      size > IN_MEMORY_BYTES_MAX ? await rockpool.openFile(poolId, entry.id) : undefined;
    const blobName = opened?.ok ? opened.value.blobName : undefined;
    const archive = blobName === undefined ? undefined : await blobs.asFile(blobName);
    if (archive !== undefined) return archive.slice(offset, offset + size);
    const pieces: Blob[] = [];
    for await (const slice of slicesOf({ size, read })) pieces.push(new Blob([slice]));
    return new Blob(pieces);
  };
  return named(await saveContent({ name: names.at(-1) ?? '', size, read }, asBlob, entry.transfer));
}

export async function saveAll(
  services: AppServices,
  { poolId, entry, members }: Received,
  options: SaveOptions & { readonly as: 'folder' | 'zip' },
): Promise<Saved> {
  const { rockpool, askAgent } = services;
  if (askAgent && options.as === 'folder')
    return named(await saveByAgent(askAgent, { poolId, entryId: entry.id }, options));
  const name = safeFileName(fileName(entry));
  const parent = options.as === 'folder' ? await pickFolder('readwrite') : undefined;
  if (parent === 'cancelled') return { ok: true, value: undefined };
  // Reading on demand would download only a few blocks at a time, so a download of the whole archive is started. It
  // starts with the first progress report, which comes after the person has chosen where to save.
  let isFetched = entry.transfer.state === 'complete';
  let toldMs = 0;
  const onBytes = (bytes: number) => {
    if (!isFetched) void rockpool.fetchFile(poolId, entry.id);
    isFetched = true;
    if (Date.now() - toldMs < PROGRESS_MS) return;
    toldMs = Date.now();
    options.onBytes(bytes);
  };
  const progress = { signal: options.signal, onBytes };
  const saved = parent
    ? await intoFolder(parent, { name, members }, progress)
    : named(await saveZip(services, zipOf(name, entry.size, members), progress));
  if (saved.ok && saved.value) void rockpool.trackSaved(poolId, entry.id, saved.value.name);
  return saved;
}

async function intoFolder(...request: Parameters<typeof writeFolder>): Promise<Saved> {
  const [parent, , { signal }] = request;
  try {
    const { name, refused } = await writeFolder(...request);
    return { ok: true, value: { name: `${parent.name}/${name}`, refused } };
  } catch (cause) {
    return signal.aborted ? { ok: true, value: undefined } : saveFailed(cause);
  }
}

export function zipOf(name: string, bytes: number, members: readonly ReceivedMember[]) {
  const byPath = new Map(members.map((member) => [[name, ...member.names].join('/'), member]));
  // The map has removed duplicate paths, because a sender may list the same folder twice.
  const files = Array.from(byPath, ([path, member]) => {
    const { kind, modifiedMs } = member;
    return { path, kind, modifiedMs, content: () => slicesOf(member) };
  });
  return { name: `${name}.zip`, bytes, files };
}

function named(saved: ActionResult<string | undefined>): Saved {
  if (!saved.ok) return saved;
  return {
    ok: true,
    value: saved.value === undefined ? undefined : { name: saved.value, refused: [] },
  };
}
