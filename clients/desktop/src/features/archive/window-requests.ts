// Handles a window's requests to export and import all pools.

import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { ArchiveRequests, OnProgress } from '@rockpool/client-core/window';
import { map } from '@rockpool/protocol';
import { keepOthersOut } from '@rockpool/system/directories';
import { downloadsDirectory } from '@rockpool/system/downloads';
import { asCommand } from '../../agent/as-command.ts';
import { chosenPath, keepChosen } from '../../agent/chosen-paths.ts';
import { anyId, request } from '../../agent/request.ts';
import { pageFunction, windowRequests } from '../../agent/window-requests.ts';
import { saveError } from '../../platform/saving/save-file.ts';
import { importFrom, writeExport } from './directories.ts';

const onProgress = pageFunction<OnProgress>();

export const WINDOW_ARCHIVE = windowRequests<ArchiveRequests>({
  exportAll: request(map({ onProgress }), (input, context) =>
    asCommand(context, input.onProgress, async (task) => {
      const directory = await newDirectory(new Date(context.clock.nowMs()));
      try {
        await writeExport(task, directory);
      } catch (error) {
        // An incomplete export is deleted, because it could be mistaken for a backup.
        await rm(directory, { recursive: true, force: true });
        throw error;
      }
      return keepChosen(context.caller, directory);
    }),
  ),
  importAll: request(map({ id: anyId, onProgress }), (input, context) =>
    asCommand(context, input.onProgress, (task) =>
      importFrom(task, chosenPath(context.caller, input.id)),
    ),
  ),
});

/** Creates a directory for the export in the downloads directory. Only the current user may read the new directory. */
async function newDirectory(now: Date): Promise<string> {
  const parent = await downloadsDirectory(process.env);
  try {
    await mkdir(parent, { recursive: true });
    const directory = await mkdtemp(join(parent, `rockpool-${now.toISOString().slice(0, 10)}-`));
    await keepOthersOut(directory);
    return directory;
  } catch (error) {
    throw saveError(error, parent);
  }
}
