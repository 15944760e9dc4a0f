// Lets the person at a window choose files or a directory, send them, sign out, and quit.

import { stat } from 'node:fs/promises';
import type { FileSource } from '@rockpool/client-core';
import type {
  AccountRequests,
  ChoiceRequests,
  ChosenFile,
  OnProgress,
} from '@rockpool/client-core/window';
import { WINDOW_FILES_PATH } from '@rockpool/client-core/window';
import { map, oneOf, type Schema } from '@rockpool/protocol';
import { choosePaths, NoChooser, type Question } from '@rockpool/system/chooser';
import { showInFolder } from '@rockpool/system/show-in-folder';
import { askSelfToStop } from '@rockpool/system/stopping';
import { windowTask } from '../../agent/as-command.ts';
import { chosenPath, keepChosen } from '../../agent/chosen-paths.ts';
import type { Caller } from '../../agent/control-server.ts';
import {
  anyId,
  NAME_CHARACTERS_MAX,
  noInput,
  request,
  typedText,
  unwrap,
} from '../../agent/request.ts';
import { pageFunction, windowRequests } from '../../agent/window-requests.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { IN_PLACE_BYTES_MIN } from '../../platform/originals/original.ts';
import { sourceOfOriginal } from '../../platform/originals/read-original.ts';
import { findFilesToSend, openFileToSend } from '../../platform/sending/file-to-send.ts';
import { listFolder } from '../../platform/sending/list-folder.ts';
import { mediaTypeOf } from '../../platform/sending/media-type.ts';
import { openedFilesOf } from './opened-files.ts';

const title = typedText(NAME_CHARACTERS_MAX);
/** Any map is accepted here, because the engine validates the options of an offer. */
const anyOptions: Schema<object> = (value) =>
  typeof value === 'object' && value !== null ? undefined : 'must be a map';

export const CHOICES = windowRequests<ChoiceRequests & AccountRequests>({
  choose: request(
    map({ kind: oneOf('files', 'directory'), title }),
    async (question, { caller, gone }) =>
      (await ask(question, gone)).map((path) => keepChosen(caller, path)),
  ),
  chooseFiles: request(map({ title }), async (question, { caller, gone }) => {
    const paths = await ask({ ...question, kind: 'files' }, gone);
    return Promise.all(paths.map((path) => chosenFile(caller, path)));
  }),
  measureFolder: request(map({ id: anyId }), async ({ id }, { caller, gone }) => {
    const path = chosenPath(caller, id);
    const { original, name } = await listFolder({ path, location: path }, gone);
    const files = original.members.filter(({ kind }) => kind !== 'folder');
    const size = files.reduce((sum, file) => sum + file.size, 0);
    return { files: files.length, size, offeredSize: sourceOfOriginal(original, name).size };
  }),
  offerChosen: request(
    map({ poolId: anyId, id: anyId, options: anyOptions, onProgress: pageFunction<OnProgress>() }),
    async ({ poolId, id, options, onProgress }, context) => {
      const { original, ...source } = await offeredSource(
        chosenPath(context.caller, id),
        context.gone,
      );
      // A copy survives when the person moves the original, so a file is read in place only if its copy would take more
      // than half of the free space.
      const isCopied =
        source.size < IN_PLACE_BYTES_MIN ||
        2 * source.size <= ((await context.blobs.freeBytes()) ?? Infinity);
      const file = isCopied ? source : { ...source, original };
      const task = windowTask(context, onProgress);
      const read: FileSource['read'] = async (offset, length) => {
        task.signal.throwIfAborted();
        task.onProgress(offset, file.size);
        return file.read(offset, length);
      };
      return unwrap(await context.rockpool.offerFile(poolId, { ...file, read }, options));
    },
  ),
  showInFolder: request(map({ id: anyId }), ({ id }, { caller }) => {
    const path = chosenPath(caller, id);
    return showInFolder(path, process.env).catch((cause) => {
      throw new AgentError('FILE_MANAGER_MISSING', path, { cause });
    });
  }),
  signOut: request(noInput, (_, { windows }) => windows.signOut()),
  // The stop is deferred, so that the window gets its answer first.
  quit: request(noInput, () => void setImmediate(askSelfToStop)),
});

function ask(question: Question, signal: AbortSignal): Promise<readonly string[]> {
  return choosePaths(question, { env: process.env, signal }).catch((cause) => {
    throw cause instanceof NoChooser ? new AgentError('WINDOW_NO_CHOOSER') : cause;
  });
}

/** A file that cannot be read is attached anyway, and the error is reported when the file is sent. */
async function chosenFile(caller: Caller, path: string): Promise<ChosenFile> {
  const chosen = keepChosen(caller, path);
  // A missing file is not an error here, because sending reports the missing file.
  const { size = 0, mtimeMs = 0 } = (await stat(path).catch(() => undefined)) ?? {};
  const described = { name: chosen.name, size, mediaType: mediaTypeOf(chosen.name) };
  const read: FileSource['read'] = async (...range) => (await sourceAt(path)).read(...range);
  const url = WINDOW_FILES_PATH + openedFilesOf(caller).add({ ...described, read });
  return { ...chosen, ...described, modifiedMs: Math.round(mtimeMs), url };
}

async function offeredSource(path: string, signal: AbortSignal): Promise<FileSource> {
  const [item] = await findFilesToSend([path], { signal });
  if (item?.folder === undefined) return sourceAt(path);
  const { original, name } = item.folder;
  return { ...sourceOfOriginal(original, name), original };
}

/** The result includes `original`, so the engine keeps no copy of the file. */
async function sourceAt(path: string): Promise<FileSource> {
  const { original, name, close } = await openFileToSend({ path, location: path });
  await close();
  return { ...sourceOfOriginal(original, name, mediaTypeOf(name)), original };
}
