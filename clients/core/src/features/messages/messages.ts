// Implements the actions for messages. Each action refuses to write anything that the other devices would ignore.

import { MESSAGE_TEXT_BYTES_MAX, utf8 } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { ActionResult } from '../../base/result.ts';
import { succeeded } from '../../base/result.ts';
import { cleanLines, isBlank } from '../../base/text/clean-text.ts';
import { foldersDeletedWith, isImported } from '../../blocks/folders/imported.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { AsyncActionResult, DevicePluginOf } from '../../engine/feature.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { isTextOrFile, type Message } from '../../pool/relations/aggregate-entry.ts';
import { isUnread } from '../../pool/unread/is-unread.ts';
import type { SendOptions } from '../../pool/write-message.ts';
import {
  failedPermanently,
  prepareMessage,
  refusalToWrite,
  withMessage,
} from '../../pool/write-message.ts';
import type { RecordBatch } from '../../records/logs/record-batch.ts';
import type { Id } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';
import type { messages } from './api.ts';
import { failed, KEPT_AWAKE_MS } from './api.ts';
import { unsentIn, unsentMessages } from './unsent.ts';
import { UnsentDeletions } from './unsent-deletions.ts';

export function start(engine: FeatureContext): DevicePluginOf<typeof messages, OpenPool> {
  const { openPools, pools } = engine;
  const log = logOf(engine.platform, 'messages');
  return {
    actions: {
      hasUnsent: () => {
        const answers = [...openPools.values()]
          .filter((it) => it.isMember && !it.isPassive)
          .map(hasUnsent);
        if ([...pools.values()].some((it) => it.summary?.dueMs === 0)) answers.push(undefined);
        if (answers.includes(true)) return true;
        return engine.isStarting || answers.includes(undefined) ? undefined : false;
      },
      showOlder: (poolId) => openPools.get(poolId)?.entries.window.showOlder(),
      markShown: (poolId, entryIds) => {
        const mark = () => markShown(openPools.get(poolId), entryIds);
        log.spawn(engine.sleep.whileOpen([poolId], mark), 'Messages were not marked as read.');
      },
      skipUnread: (poolId, unreadRuns) => {
        const skip = () => skipUnread(engine, openPools.get(poolId), { unreadRuns });
        log.spawn(engine.sleep.whileOpen([poolId], skip), 'Messages were not marked as read.');
      },
      keepAwake: (poolId) => {
        if (pools.get(poolId)?.summary) engine.sleep.outdate(poolId);
        engine.sleep.keepOpen(poolId, KEPT_AWAKE_MS);
      },
    },
    pool: (openPool) => {
      const deletions = new UnsentDeletions(openPool);
      return {
        readers: [deletions],
        view: () => deletions.view(),
        // The summary keeps the person's last text, from which a client can tell whether a draft was sent.
        summary: (view) => ({
          entries: [
            ...unsentMessages(view, 'person'),
            ...view.entries.filter((it) => it.mine && it.kind === 'text').slice(-1),
          ],
        }),
        actions: {
          sendText: (text, options) => sendText(openPool, text, options),
          editText: (entryId, text, options) => editText(openPool, entryId, text, options?.sendId),
          retract: (entryId) => retract(openPool, entryId),
        },
      };
    },
  };
}

function markShown(openPool: OpenPool | undefined, entryIds: readonly Id[] | 'all'): void {
  if (entryIds === 'all') openPool?.unread.markAll();
  else openPool?.unread.markShown(entryIds);
  openPool?.events.emit('shown', entryIds);
}

function skipUnread(
  engine: FeatureContext,
  openPool: OpenPool | undefined,
  arrived: Pick<PoolView, 'unreadRuns'>,
): void {
  if (openPool === undefined) return;
  const { pools, ownPool } = engine.view();
  // A whisper may belong to a private chat, so only the view tells in which conversation the whisper is shown.
  const { entries = [], earlier } = [ownPool, ...pools].find((it) => it?.id === openPool.id) ?? {};
  const listed = [...(earlier?.entries ?? []), ...entries].map(({ id }) => id);
  const important = openPool.entries.aggregations
    .kept()
    .filter(({ importance, seenBy }) => importance && !seenBy?.includes(openPool.userId));
  const spared = new Set(important.map(({ id }) => id));
  const ids = [...new Set([...listed, ...openPool.unread.idsInFirstLogs()])];
  markShown(
    openPool,
    ids.filter((id) => isUnread(arrived, id) && !spared.has(id)),
  );
}

function hasUnsent(openPool: OpenPool): boolean | undefined {
  const known = openPool.hasUnsent();
  if (known !== undefined) return known;
  // No server has answered yet. Until then, only the messages' delivery statuses show what was left unsent before the
  // last shutdown.
  const { texts, files, hasDeletions } = unsentIn([openPool.view()]);
  return (
    (openPool.members.all().size > 1 && (texts + files.length > 0 || hasDeletions)) || undefined
  );
}

async function sendText(
  openPool: OpenPool,
  typed: string,
  options: SendOptions = {},
): Promise<ActionResult<{ readonly entryId?: Id }>> {
  const text = cleanLines(typed);
  if (isBlank(text)) return succeeded({});
  if (utf8(text).length > MESSAGE_TEXT_BYTES_MAX) return failedPermanently('PROTOCOL_TOO_LARGE');
  const write = await prepareMessage(openPool, { whisperTo: undefined, ...options });
  return write.ok ? write.value({ text }) : write;
}

function editText(
  openPool: OpenPool,
  entryId: Id,
  typed: string,
  sendId?: string,
): AsyncActionResult {
  return withMessage(openPool, entryId, async (entry, of) => {
    const text = cleanLines(typed);
    if (entry.kind !== 'text' || !entry.mine) return failed('MESSAGE_NOT_OWN');
    if (entry.isFixed) return failed('MESSAGE_FIXED');
    const refusal = refusalToWrite(openPool);
    if (refusal !== undefined) return refusal;
    if (isBlank(text)) return failed('MESSAGE_EMPTY');
    if (utf8(text).length > MESSAGE_TEXT_BYTES_MAX) return failed('PROTOCOL_TOO_LARGE');
    const write = (rowsOf?: RecordBatch['rowsOf']) =>
      openPool.writeSecond('edit', { v: 1, of, text }, 0, rowsOf);
    if (text !== entry.text)
      await notifyRevising(openPool, entry, openPool.sent.once(sendId, write));
    return succeeded();
  });
}

async function retract(openPool: OpenPool, entryId: Id): AsyncActionResult {
  const { entry } = await openPool.message(entryId);
  if (entry?.kind === 'retracted') return succeeded();
  if (!isTextOrFile(entry)) return failed('MESSAGE_UNKNOWN');
  if (!entry.mine && entry.whisperTo !== undefined) return failed('MESSAGE_IS_WHISPER');
  if (!entry.mine && !openPool.isOwner) return failed('MESSAGE_NOT_OWN');
  if (entry.kind === 'file' && isImported(entry)) {
    await openPool.history.read;
    // An imported chat's folders are deleted before its history file, so that an interrupted deletion can be repeated.
    for (const folder of foldersDeletedWith(entry, (await openPool.allEntries()).fileEntries()))
      await notifyRevising(openPool, folder, openPool.retract(folder.id));
  }
  await notifyRevising(openPool, entry, openPool.retract(entryId));
  return succeeded();
}

function notifyRevising(
  openPool: OpenPool,
  entry: Message,
  written: Promise<unknown>,
): Promise<unknown> {
  openPool.events.emit('revising', entry, written);
  return written;
}
