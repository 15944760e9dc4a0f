// Handles the requests of commands with the engine.

import type {
  ActionResult,
  ClientView,
  Clock,
  FileEntry,
  FileSource,
  Id,
  PoolView,
  Rockpool,
} from '@rockpool/client-core';
import { AgentError } from '../agent-errors.ts';
import type { Caller, RequestHandler } from '../control/control-server.ts';
import type { AgentProgress, ArchiveRequest, Request } from '../control/messages.ts';
import { Archives, isArchiveRequest } from './archives.ts';
import { answerChange, unwrap } from './change-requests.ts';
import { chooseRecipient } from './choose.ts';
import { findPresent, shortMessageId } from './find-messages.ts';
import { answerAboutMessages, sendOptions } from './message-requests.ts';
import { nextFile, wholeFile } from './next-file.ts';
import { allPools, fileEntries, poolSummaries, poolSummary, recipients } from './pool-facts.ts';
import type { SavedFiles } from './saved-files.ts';
import { waitForView } from './wait-for-view.ts';

/** The minimum time between two progress events of a file. Its last event is sent at once. */
const PROGRESS_INTERVAL_MS = 250;

export interface RequestContext {
  readonly rockpool: Rockpool;
  readonly saved: SavedFiles;
  readonly clock: Clock;
}

export function handleRequests(context: RequestContext): RequestHandler {
  const archives = new Archives(context.rockpool);
  return async (request, caller) => {
    const view = await waitForView(context.rockpool, caller.gone, (current) => {
      return current.stage === 'starting' ? undefined : current;
    });
    if (view.stage !== 'signedIn') throw new AgentError('AGENT_NOT_LINKED');
    if (request.op === 'exportSlice') return { slice: await archives.slice(caller) };
    if (request.op === 'slice') return { slice: await readSlice(context.rockpool, request) };
    if (isArchiveRequest(request)) return { value: await archives.answer(request, caller) };
    return { value: await answer(context, view, request, caller) };
  };
}

async function answer(
  context: RequestContext,
  view: ClientView,
  request: Exclude<Request, { op: 'slice' } | ArchiveRequest>,
  caller: Caller,
): Promise<unknown> {
  const { rockpool, saved } = context;
  const source = { rockpool, view, gone: caller.gone };
  switch (request.op) {
    case 'pools':
      return poolSummaries(view);
    case 'check':
      return unwrap(await rockpool.checkConnection());
    case 'pool': {
      const { pool, device } = chooseRecipient(view, request.choice);
      return { ...poolSummary(pool), ...(pool === view.ownPool && { isOwn: true, device }) };
    }
    case 'say':
    case 'feed':
    case 'feedPage':
    case 'message':
    case 'react':
    case 'edit':
    case 'retract':
      return answerAboutMessages(context, request, caller);
    case 'textDelivery':
      return waitForView(rockpool, caller.gone, ({ ownPool }) => {
        const recipient = ownPool?.delivery?.find(({ id }) => id === request.device);
        return recipient?.waiting === 0 ? null : undefined;
      });
    case 'offer': {
      const options = { once: request.again !== true, ...(await sendOptions(source, request)) };
      const file = fileFrom(caller, request);
      const offer = unwrapOffer(await rockpool.offerFile(request.pool, file, options));
      return { ...offer, shortId: shortMessageId(offer.entryId) };
    }
    case 'file':
      return wholeFile(rockpool, await findPresent(source, request), caller.gone);
    case 'delivery':
      return waitForDelivery(context, request, caller);
    case 'next': {
      const onProgress = limitedProgress(context.clock, caller);
      return nextFile({ ...context, ...request, caller, onProgress });
    }
    case 'saved':
      await saved.markSaved(request.pool, request.entry);
      return null;
    default:
      return answerChange(rockpool, view, request, caller.gone);
  }
}

function unwrapOffer<T>(result: ActionResult<T>): T {
  if (!result.ok && result.error.code === 'FILE_CHANGED') throw new AgentError('SEND_CHANGED');
  return unwrap(result);
}

/** The command reads the file, so the agent needs no permission for it. */
function fileFrom(caller: Caller, request: Extract<Request, { op: 'offer' }>): FileSource {
  const { name, size, mediaType } = request;
  return { name, size, mediaType, read: (offset, length) => caller.read(offset, length) };
}

async function readSlice(
  rockpool: Rockpool,
  { pool, entry, offset, length }: Extract<Request, { op: 'slice' }>,
): Promise<Uint8Array> {
  const file = unwrap(await rockpool.openFile(pool, entry));
  return file.read(offset, Math.max(0, Math.min(length, file.size - offset)));
}

/** Resolves when at least one recipient's device has all of each file. Reports progress until then. */
function waitForDelivery(
  { rockpool, clock }: RequestContext,
  request: Extract<Request, { op: 'delivery' }>,
  caller: Caller,
): Promise<null> {
  const wanted = new Set(request.entries);
  const onProgress = limitedProgress(clock, caller);
  return waitForView(rockpool, caller.gone, (view) => {
    const pool = allPools(view).find(({ id }) => id === request.pool);
    const files = fileEntries(pool).filter(({ id }) => wanted.has(id));
    if (pool === undefined || files.length < wanted.size) throw new AgentError('ENTRY_UNKNOWN');
    const progress = files.map((entry) => sendingProgress(pool, entry, request.device));
    for (const event of progress) onProgress(event);
    return progress.every(({ devices }) => devices > 0) ? null : undefined;
  });
}

function sendingProgress(pool: PoolView, entry: FileEntry, device?: Id): AgentProgress {
  const { id, name, size, transfer } = entry;
  const { bytesPerSecond, holders = [] } = transfer;
  let { delivery } = transfer;
  if (device !== undefined && holders.includes(device)) delivery = { devices: 1, bytes: size };
  // The bytes may be those of another device.
  else if (device !== undefined && delivery.devices > 0) delivery = { devices: 0, bytes: 0 };
  return { entry: id, name, size, bytesPerSecond, ...delivery, ...recipients(pool, device) };
}

/** Sends progress events to the command, but no repeated ones, and not more often than PROGRESS_INTERVAL_MS. */
function limitedProgress(clock: Clock, caller: Caller): (event: AgentProgress) => void {
  const lastSent = new Map<Id, { readonly atMs: number; readonly json: string }>();
  return (event) => {
    const last = lastSent.get(event.entry);
    const json = JSON.stringify(event);
    const isComplete = event.bytes === event.size;
    const isTooSoon = last !== undefined && clock.nowMs() - last.atMs < PROGRESS_INTERVAL_MS;
    if (json === last?.json || (isTooSoon && !isComplete)) return;
    lastSent.set(event.entry, { atMs: clock.nowMs(), json });
    caller.sendProgress(event);
  };
}
