// Lists and moves last copies for `rockpool files cache`. A last copy is a file that could be lost for everybody if the
// agent deleted it.

import { bytesInWords } from '@rockpool/client-core/for-commands';
import { localTime } from '../../cli/local-time.ts';
import { textTable } from '../../cli/text-table.ts';
import { removeLeftovers } from '../../platform/saving/temporary-files.ts';
import { FileSaver } from './file-saver.ts';
import { download, type FilesTask, printList } from './files-action.ts';
import { FILES, listOf } from './requests.ts';

export async function listLastCopies(task: FilesTask): Promise<void> {
  const copies = await listOf(task.agent, { of: 'lastCopies', ...task.source });
  const rows = copies.map((it) => [
    it.shortId,
    localTime(it.timeMs),
    it.pool.name,
    bytesInWords(it.size),
    it.isOnlyHere ? 'none known' : 'rely on this one',
    it.name,
  ]);
  printList(task, copies, {
    event: 'lastCopy',
    none: 'Other devices keep all files that are here.',
    table: () => textTable(['id', 'time', 'pool', 'size', 'other copies', 'name'], rows),
  });
}

/**
 * Saves the oldest last copies in `directory`, and deletes each copy from the agent once it is saved. Returns the
 * number of bytes freed.
 */
export async function moveLastCopies(task: FilesTask, bytes: number, directory: string) {
  const { agent, source, line, json } = task;
  const saver = new FileSaver(task, line, directory, json);
  await removeLeftovers(directory);
  let freed = 0;
  // The agent returns a list of limited length, so the list is requested again until a round frees nothing.
  for (let before = -1; freed < bytes && freed > before; ) {
    before = freed;
    for (const file of await listOf(agent, { of: 'lastCopies', ...source })) {
      if (file.isNeeded || freed >= bytes) continue;
      await saver.save(await download(task, file));
      await agent.request(FILES.changeFile, {
        action: 'delete',
        pool: file.pool.id,
        entry: file.entry,
      });
      freed += file.size;
    }
  }
  return freed;
}
