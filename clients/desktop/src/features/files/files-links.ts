// Implements the `rockpool files` actions for file links, which let somebody without an account download a file.

import { lstat } from 'node:fs/promises';
import { UsageError } from '@rockpool/cli';
import { bytesInWords } from '@rockpool/client-core/for-commands';
import { AGENT } from '../../agent/agent-requests.ts';
import { choose, shortId } from '../../agent/choose.ts';
import { localTime } from '../../cli/local-time.ts';
import { textTable } from '../../cli/text-table.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { failureOf } from '../../platform/failure.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { durationMs } from '../../platform/read-since.ts';
import { findFilesToSend, STANDARD_INPUT } from '../../platform/sending/file-to-send.ts';
import { skippedMessages } from '../../platform/sending/list-folder.ts';
import { type FileId, LINK_LIFE_MS, type ListedLink } from './file-types.ts';
import {
  download,
  type FilesAction,
  type FilesTask,
  fileNamed,
  printList,
  report,
} from './files-action.ts';
import { offerItem } from './offer.ts';
import { FILES, listOf } from './requests.ts';

const LIFE_MS_MAX = 30 * 24 * 3_600_000;

const link: FilesAction = (
  [choice = ''],
  { for: time, once: isOnce = false, 'in-place': isInPlace = false },
) => {
  const lifeMs = time === undefined ? LINK_LIFE_MS : (durationMs(time) ?? 0);
  if (lifeMs === 0 || lifeMs > LIFE_MS_MAX) {
    throw new UsageError('--for takes a time of at most 30 days, such as 30m, 12h or 7d');
  }
  return async (task) => {
    const file = (await isPath(task, choice))
      ? await offerPath(task, choice, isInPlace)
      : await fetched(task, choice);
    const made = await task.agent.request(FILES.link, {
      ...file,
      lifeMs,
      isOnce,
    });
    task.line.hide();
    task.line.printResult(task.json ? jsonLine({ event: 'link', ...made }) : made.link);
    const use = `${isOnce ? 'once ' : ''}until ${localTime(made.expiresMs)}`;
    task.line.printMessage(
      plainLine(`Whoever has this link can download ${made.name} ${use}, while the agent runs.`),
    );
  };
};

/**
 * Returns true if `choice` is a path, and false if it is the name of an offer. Throws FILE_AMBIGUOUS if `choice` names
 * both an offer and something in the current directory.
 */
async function isPath(task: FilesTask, choice: string): Promise<boolean> {
  if (choice === STANDARD_INPUT || /[/\ufffd]./.test(choice)) return true;
  // A choice that is not an existing path is taken as the name of an offer.
  if ((await lstat(choice).catch(() => undefined)) === undefined) return false;
  let offer = 'several offers';
  try {
    const { shortId, pool } = await fileNamed(task, choice);
    offer = `the offer ${shortId} in ${pool.name}`;
  } catch (error) {
    const code = failureOf(error)?.code;
    if (code === 'FILE_UNKNOWN') return true;
    if (code !== 'FILE_AMBIGUOUS') throw error;
  }
  const detail = `"${choice}" names ${offer}, and something in this directory: for that, write ./${choice}.`;
  throw new AgentError('FILE_AMBIGUOUS', detail);
}

async function fetched(task: FilesTask, choice: string): Promise<FileId> {
  const file = await fileNamed(task, choice);
  await download(task, file);
  return { pool: file.pool.id, entry: file.entry };
}

/** Offers the path in the pool "My devices", where no other person sees the offer. */
async function offerPath(task: FilesTask, path: string, isInPlace: boolean): Promise<FileId> {
  const { agent, context, signal, line } = task;
  const pool = await agent.request(AGENT.ownPool, {});
  const found = await findFilesToSend([path], { ...context, signal });
  const [item = { path, location: path }] = found;
  for (const message of skippedMessages(path, item.folder?.skipped ?? [])) {
    line.printMessage(plainLine(message));
  }
  const { input } = context.terminal;
  const offered = await offerItem(agent, item, { to: { pool }, again: false, isInPlace, input });
  await offered.file?.close();
  return { pool, entry: offered.entryId };
}

const links: FilesAction = () => async (task) => {
  const all = await listOf(task.agent, { of: 'links', ...task.source });
  const rowOf = (it: ListedLink) => [
    shortId(it.id),
    it.name,
    bytesInWords(it.size),
    localTime(it.expiresMs),
    it.isRevoked ? 'revoked' : String(it.isOnce ? 'once' : it.downloads),
    it.link,
  ];
  printList(task, all, {
    event: 'link',
    none: 'There are no links. Make one: rockpool files link FILE',
    table: () => textTable(['id', 'name', 'size', 'until', 'downloads', 'link'], all.map(rowOf)),
  });
};

const unlink: FilesAction = (choices) => async (task) => {
  const all = await listOf(task.agent, { of: 'links' });
  const chosen = choices.map((choice) => {
    // An error message would quote the choice, so a link, which is a secret, is replaced first.
    const typed = choice.includes('#') ? 'this link' : choice;
    return all.find(({ link, id }) => link === choice || id === choice) ?? choose(all, typed);
  });
  for (const { id, name, deviceId } of new Set(chosen)) {
    await task.agent.request(FILES.unlink, { id });
    const end = deviceId
      ? 'ends as soon as the device that made it is online together with another of yours'
      : 'no longer works';
    report(task, { event: 'unlinked', id, name, deviceId }, `The link to ${name} ${end}.`);
  }
};

export const LINK_ACTIONS = { link, links, unlink };
