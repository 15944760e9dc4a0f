// Imports what another device has exported. The export's chains and records are verified like those from a node or a
// peer, and a file is accepted only if its content matches a file that was sent in the pool.

import {
  type AnyHeader,
  decodeAnyRecord,
  type Ref,
  type StoredChainEntry,
  toHex,
  type WireRecord,
} from '@rockpool/protocol';
import type { FileSource } from '../../blocks/files/file-source.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { Ask } from '../../net/session/node-request.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { logKeyOf } from '../../records/logs/device-log.ts';
import type { ArchivedFile, ArchiveReader, ImportReport } from './api.ts';
import { readPart } from './history-file.ts';
import { IMPORT_BATCH_BYTES, IMPORTED_CHAIN_ENTRY_BYTES_MAX } from './limits.ts';
import { usersOf } from './users-of.ts';

const HISTORY = 'history.rockpool';
type Counts = { -readonly [K in keyof ImportReport]: number };

/** Resolves to undefined if `files` contains no export. `onProgress` gets the number of bytes that have been read or skipped. */
export async function importPools(
  engine: FeatureContext,
  files: readonly ArchivedFile[],
  onProgress: (bytes: number) => void = () => {},
): Promise<ImportReport | undefined> {
  const histories = files.filter(({ path }) => path.split('/').at(-1) === HISTORY);
  if (histories.length === 0) return undefined;
  const counts: Counts = {
    messages: 0,
    files: 0,
    present: 0,
    refusedMessages: 0,
    refusedFiles: 0,
    foreignPools: 0,
    damagedPools: 0,
  };
  let bytes = 0;
  const done = ({ size }: ArchivedFile) => {
    bytes += size;
    onProgress(bytes);
  };
  for (const history of histories) {
    const openPool = await importHistory(engine, history, counts);
    done(history);
    if (openPool === undefined) continue;
    await openPool.allFiles();
    const folder = `${history.path.slice(0, -HISTORY.length)}files/`;
    for (const file of files.filter(({ path }) => path.startsWith(folder))) {
      await importContent(engine, openPool, file, counts);
      done(file);
    }
  }
  return counts;
}

async function readKnownPart(file: ArchiveReader, counts: Counts) {
  const part = await readPart(file);
  if (part?.kind !== 'newer') return part;
  counts.newerPools = (counts.newerPools ?? 0) + 1;
  return undefined;
}

/**
 * Resolves to the pool that the history belongs to, or to undefined if the history names no pool of which this person
 * is a member.
 */
async function importHistory(
  engine: FeatureContext,
  history: ArchivedFile,
  counts: Counts,
): Promise<OpenPool | undefined> {
  const file = await history.open();
  try {
    const first = await readKnownPart(file, counts);
    if (first?.kind !== 'pool') {
      counts.damagedPools++;
      return undefined;
    }
    const openPool = engine.openPools.get(toHex(first.pool[1]));
    if (openPool?.isMember !== true) {
      counts.foreignPools++;
      return undefined;
    }
    if (!(await importParts(engine, openPool, file, counts))) counts.damagedPools++;
    return openPool;
  } finally {
    await file.close();
  }
}

/** Resolves to false if the history file is damaged. */
async function importParts(
  engine: FeatureContext,
  openPool: OpenPool,
  file: ArchiveReader,
  counts: Counts,
): Promise<boolean> {
  const chainEntries = new ArchivedChainEntries();
  let part = await readKnownPart(file, counts);
  for (; part?.kind === 'links'; part = await readKnownPart(file, counts))
    if (!chainEntries.add(part.ref, part.links)) return false;
  if (part === undefined || part.kind === 'pool') return false;
  await readChains(engine, openPool.ref, chainEntries);
  while (part?.kind === 'records') {
    const batch: WireRecord[] = [];
    for (let bytes = 0; part?.kind === 'records' && bytes < IMPORT_BATCH_BYTES; ) {
      batch.push(...part.records);
      for (const { record, body } of part.records) bytes += record.length + (body?.length ?? 0);
      part = await readKnownPart(file, counts);
    }
    counts.present += batch.filter((wire) => isStoredText(openPool, wire)).length;
    const { stored, refused } = await openPool.peers.sync.import(batch);
    counts.messages += stored.filter(({ header, wire }) => isText(header, wire)).length;
    counts.refusedMessages += refused.length;
  }
  return part?.kind === 'end';
}

/** The import's report counts only text messages with a body. Name changes and retracted messages are left out. */
function isText({ kind }: AnyHeader, { body }: WireRecord): boolean {
  return kind === 'text' && body !== undefined;
}

function isStoredText({ logs }: OpenPool, wire: WireRecord): boolean {
  const signed = decodeAnyRecord(wire.record);
  if (!signed.ok || !isText(signed.value.header, wire)) return false;
  const { device, incarnation, seq } = signed.value.header;
  return (logs.log(logKeyOf(device, incarnation))?.length ?? 0) > seq;
}

/** Keeps the chains of an export in memory. `ask` answers requests for their entries as a node would. */
class ArchivedChainEntries {
  readonly #chainEntries = new Map<string, StoredChainEntry[]>();
  #bytes = 0;

  /** Returns false once the chain entries exceed IMPORTED_CHAIN_ENTRY_BYTES_MAX in total. */
  add([, id]: Ref, chainEntries: readonly StoredChainEntry[]): boolean {
    const stored = this.#chainEntries.get(toHex(id)) ?? [];
    this.#chainEntries.set(toHex(id), stored);
    for (const chainEntry of chainEntries) {
      stored.push(chainEntry);
      this.#bytes += chainEntry.envelope.length;
    }
    return this.#bytes <= IMPORTED_CHAIN_ENTRY_BYTES_MAX;
  }

  readonly ask: Ask = async (request) => {
    const stored = request.type === 'fetch' && this.#chainEntries.get(toHex(request.ref[1]));
    if (!stored) return 'offline';
    const { chain, ref, from } = request;
    const chainEntries = stored.slice(from);
    return {
      ok: true,
      value: { type: 'chain', re: 0, chain, ref, from, links: chainEntries, more: 0 },
    };
  };
}

/**
 * Reads the chains from the export instead of from a node. A node may have lost chain entries, and it does not send
 * former members' chains to new devices.
 */
async function readChains(
  engine: FeatureContext,
  pool: Ref,
  { ask }: ArchivedChainEntries,
): Promise<void> {
  await engine.chains.refreshPool(pool, ask);
  const chain = engine.chains.pool(pool);
  for (const user of chain === undefined ? [] : usersOf(chain)) {
    await engine.chains.refreshUser(user, ask);
  }
}

async function importContent(
  engine: FeatureContext,
  openPool: OpenPool,
  archived: ArchivedFile,
  counts: Counts,
): Promise<void> {
  const { size } = archived;
  const offered = [...openPool.files.all()].filter((file) => file.size === size);
  const isMissing = offered.some((file) => !openPool.files.isServed(file));
  if (!isMissing) {
    if (offered.length === 0) counts.refusedFiles++;
    else counts.present++;
    return;
  }
  const reader = await archived.open();
  try {
    let isReadable = true;
    // The offset can be ignored, because `importFile` reads from start to end.
    const read: FileSource['read'] = async (_offset, length) => {
      const piece = await reader.read(length).catch(() => new Uint8Array(0));
      isReadable &&= piece.length === length;
      return piece;
    };
    const source = { name: '', mediaType: '', size, read };
    const file = await engine.swarm.importFile(source).catch((cause) => {
      if (isReadable) throw cause;
    });
    if (file === undefined || !offered.some(({ id }) => id === file.id)) {
      counts.refusedFiles++;
      return await file?.removeContent();
    }
    const wasPresent = engine.swarm.file(file.id)?.complete === true;
    await openPool.files.addContent(file);
    if (wasPresent) counts.present++;
    else counts.files++;
  } finally {
    await reader.close();
  }
}
