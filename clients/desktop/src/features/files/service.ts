// Keeps the agent's own state about files, outside the engine, and notifies the person of files that need attention.

import type {
  ClientView,
  FileEntry,
  FileSettings,
  Id,
  PoolView,
  Rockpool,
} from '@rockpool/client-core';
import { bytesInWords } from '@rockpool/client-core';
import { shortMessageId } from '../../agent/find-messages.ts';
import { allPools } from '../../agent/pool-facts.ts';
import type { Update } from '../../agent/report-entries.ts';
import type { AgentDeps, Notice, Service } from '../../agent/running-features.ts';
import { plainLine } from '../../platform/plain-text.ts';
import { LostOriginals } from './lost-originals.ts';
import { ReceiveInto } from './receive-into.ts';
import { SavedFiles } from './saved-files.ts';

declare module '../../agent/request.ts' {
  interface Services {
    readonly saved: SavedFiles;
    readonly fileLimits: FileLimits;
  }
}

export async function start(deps: AgentDeps, rockpool: Rockpool): Promise<Service> {
  const { platform, tell, receiveInto } = deps;
  const receiver = receiveInto === undefined ? undefined : new ReceiveInto(deps, receiveInto);
  const saved = await SavedFiles.load(platform.store);
  const lost = await LostOriginals.load(platform.store);
  const fileLimits = new FileLimits(rockpool);
  const missingSpace = new MissingSpaceReport();
  let told = 0;
  return {
    provides: { saved, fileLimits },
    onSignedIn: () => fileLimits.load(),
    markUpdate: (update) => fileLimits.mark(update),
    async beforeStop() {
      await receiver?.stop();
      return [];
    },
    stop: () => receiver?.stop(),
    onView(view) {
      if (view.ownPool) receiver?.start(view.ownPool.id);
      const { storageExcessBytes: excessBytes, isStorageFull } = view.me ?? {};
      const severity = Number(excessBytes !== undefined) + Number(isStorageFull === true);
      if (severity > told) tell(cacheFullNotice(excessBytes ?? 0, isStorageFull));
      told = severity;
      for (const { pool, entry } of lost.update(view)) tell(lostNotice(pool, entry));
      for (const { pool, entry } of missingSpace.update(view))
        if (!isStorageFull) tell(noSpaceNotice(pool, entry));
    },
  };
}

function factsOf(pool: PoolView, { id, name, size }: FileEntry) {
  return { pool: { id: pool.id, name: pool.name }, entry: id, name, size };
}

function lostNotice(pool: PoolView, entry: FileEntry): Notice {
  const { isUnsent } = entry.transfer;
  const name = plainLine(entry.folder?.name ?? entry.name);
  const result = isUnsent
    ? `Nobody else has it: send it again, or run \`rockpool files retract ${shortMessageId(entry.id)}\`.`
    : 'This device no longer passes it on.';
  return {
    json: { event: 'originalLost', ...factsOf(pool, entry), isUnsent },
    text: `${plainLine(pool.name)}  The original of ${name} was moved, changed or deleted. ${result}`,
  };
}

function noSpaceNotice(pool: PoolView, entry: FileEntry): Notice {
  const file = `${entry.folder?.name ?? entry.name} (${bytesInWords(entry.size)}) in ${pool.name}`;
  return {
    json: { event: 'noRoom', ...factsOf(pool, entry) },
    text: plainLine(
      `The disk has too little free space for ${file}. Make room, then run \`rockpool receive\`.`,
    ),
  };
}

function cacheFullNotice(excessBytes: number, isStopped: true | undefined): Notice {
  const result = isStopped ? ' New files come only on request.' : '';
  return {
    json: { event: 'cacheFull', excessBytes, ...(isStopped && { isStopped }) },
    text: `Files that this device keeps for its pools exceed the limit by ${bytesInWords(excessBytes)}.${result} \`rockpool files cache --free SIZE --into DIR\` makes room, and saves last copies first.`,
  };
}

/** Caches this device's file settings, which the agent needs for the lines that it prints. */
class FileLimits {
  readonly #rockpool: Rockpool;
  #settings: FileSettings | undefined;

  constructor(rockpool: Rockpool) {
    this.#rockpool = rockpool;
  }

  /** Reloads the settings. Must be called after the sign-in and after each change of the settings. */
  async load(): Promise<void> {
    const settings = await this.#rockpool.fileSettings();
    if (settings.ok) this.#settings = settings.value;
  }

  /** Sets `onRequest` on the update for a new file if the settings prevent the file's automatic download. */
  mark(update: Update): Update {
    const { pool, entry } = update;
    if (update.kind !== 'entry' || entry.kind !== 'file' || this.#settings === undefined)
      return update;
    const { cacheBytes, askAboveBytes, askAboveBytesByPool } = this.#settings;
    const bytesMax = Math.min(cacheBytes, askAboveBytesByPool[pool.id] ?? askAboveBytes);
    const isOwnPool = pool.id === this.#rockpool.view().ownPool?.id;
    const comes = isOwnPool || entry.size <= bytesMax || entry.transfer.state === 'complete';
    return comes ? update : { ...update, onRequest: true };
  }
}

interface FileWithoutSpace {
  readonly pool: PoolView;
  readonly entry: FileEntry;
}

/** Reports each file that cannot be downloaded during this run of the agent because the disk is almost full. */
export class MissingSpaceReport {
  readonly #reported = new Set<Id>();
  readonly #checked = new WeakSet<PoolView['files']>();

  /** Returns the files in the view that lack disk space and have not been reported yet. */
  update(view: ClientView): readonly FileWithoutSpace[] {
    const updates: FileWithoutSpace[] = [];
    for (const pool of allPools(view)) {
      if (this.#checked.has(pool.files)) continue;
      this.#checked.add(pool.files);
      for (const entry of pool.files) {
        const { lacksSpace, state } = entry.transfer;
        if (!lacksSpace) this.#reported.delete(entry.id);
        else if ((!entry.wasStored || state === 'failed') && !this.#reported.has(entry.id)) {
          this.#reported.add(entry.id);
          updates.push({ pool, entry });
        }
      }
    }
    return updates;
  }
}
