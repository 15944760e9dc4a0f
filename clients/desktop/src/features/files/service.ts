// Keeps what the agent knows about files beside the engine, and tells of files that need the person.

import type { FileEntry, PoolView, Rockpool } from '@rockpool/client-core';
import { bytesInWords } from '@rockpool/client-core';
import { shortMessageId } from '../../agent/find-messages.ts';
import type { AgentHost, Notice, Service } from '../../agent/running-features.ts';
import { plainLine } from '../../platform/plain-text.ts';
import { FileLimits } from './file-limits.ts';
import { LostOriginals } from './lost-originals.ts';
import { MissingRoomReport } from './report-missing-room.ts';
import { SavedFiles } from './saved-files.ts';

declare module '../../agent/request.ts' {
  interface Services {
    readonly saved: SavedFiles;
    readonly fileLimits: FileLimits;
  }
}

export async function start({ platform, tell }: AgentHost, rockpool: Rockpool): Promise<Service> {
  const saved = await SavedFiles.load(platform.store);
  const lost = await LostOriginals.load(platform.store);
  const fileLimits = new FileLimits(rockpool);
  const missingRoom = new MissingRoomReport();
  return {
    provides: { saved, fileLimits },
    onSignedIn: () => fileLimits.load(),
    markNews: (news) => fileLimits.mark(news),
    onView(view) {
      for (const { pool, entry } of lost.update(view)) tell(lostNotice(pool, entry));
      for (const { pool, entry } of missingRoom.update(view)) tell(noRoomNotice(pool, entry));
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

function noRoomNotice(pool: PoolView, entry: FileEntry): Notice {
  const file = `${entry.folder?.name ?? entry.name} (${bytesInWords(entry.size)}) in ${pool.name}`;
  return {
    json: { event: 'noRoom', ...factsOf(pool, entry) },
    text: plainLine(
      `The disk has too little free space for ${file}. Make room, then run \`rockpool receive\`.`,
    ),
  };
}
