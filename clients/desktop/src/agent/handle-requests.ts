// Handles the requests of commands with the engine.

import type { BlobPort, ClientView, Clock, Rockpool } from '@rockpool/client-core';
import type { ArchiveRequest, Request } from '../control/messages.ts';
import { Archives, isArchiveRequest } from '../features/archive/requests.ts';
import { answerAboutBroadcast, isBroadcastRequest } from '../features/broadcasts/requests.ts';
import type { FileLimits } from '../features/files/file-limits.ts';
import { limitedProgress } from '../features/files/limited-progress.ts';
import { nextFile, wholeFile } from '../features/files/next-file.ts';
import { answerOffer } from '../features/files/offers.ts';
import { answerAboutFiles } from '../features/files/requests.ts';
import type { SavedFiles } from '../features/files/saved-files.ts';
import { waitForDelivery } from '../features/files/wait-for-delivery.ts';
import type { TransferLimits } from '../features/limits/transfer-limits.ts';
import { answerAboutMessages } from '../features/messages/requests.ts';
import type { OwnReceiver } from '../features/nearby/own-receiver.ts';
import { answerAboutFolders } from '../features/shared-folders/folder-actions.ts';
import type { SharedFolders } from '../features/shared-folders/shared-folders.ts';
import type { WindowRequests } from '../features/window/requests.ts';
import { AgentError } from '../platform/agent-errors.ts';
import { agentStatus } from './agent-status.ts';
import { answerChange, unwrap } from './change-requests.ts';
import { chooseRecipient } from './choose.ts';
import type { Caller, RequestHandler } from './control-server.ts';
import { findPresent } from './find-messages.ts';
import { poolSummaries, poolSummary } from './pool-facts.ts';
import { readSlice } from './read-slices.ts';
import { waitForView } from './wait-for-view.ts';

export interface RequestContext {
  readonly rockpool: Rockpool;
  readonly saved: SavedFiles;
  readonly limits: FileLimits;
  readonly folders: SharedFolders;
  readonly blobs: BlobPort;
  readonly clock: Clock;
  readonly transferLimits: TransferLimits;
  readonly nearby: OwnReceiver;
  readonly windows: Pick<WindowRequests, 'answer'>;
}

export function handleRequests(context: RequestContext): RequestHandler {
  const archives = new Archives(context.rockpool);
  const running = { ...context, startedMs: context.clock.nowMs() };
  return async (request, caller) => {
    const view = await waitForView(context.rockpool, caller.gone, (current) => {
      return current.stage === 'starting' ? undefined : current;
    });
    if (view.stage !== 'signedIn') throw new AgentError('AGENT_NOT_LINKED');
    if (request.op === 'exportSlice') return { slice: await archives.slice(caller) };
    if (request.op === 'slice')
      return { slice: await readSlice(context.rockpool, request, caller) };
    if (isArchiveRequest(request)) return { value: await archives.answer(request, caller) };
    return { value: await answer(running, view, request, caller) };
  };
}

async function answer(
  context: RequestContext & { readonly startedMs: number },
  view: ClientView,
  request: Exclude<Request, { op: 'slice' } | ArchiveRequest>,
  caller: Caller,
): Promise<unknown> {
  const { rockpool, saved } = context;
  const source = { rockpool, view, gone: caller.gone };
  const onProgress = limitedProgress(context.clock, caller);
  if (isBroadcastRequest(request)) return answerAboutBroadcast(rockpool, request, caller);
  switch (request.op) {
    case 'pools':
      return poolSummaries(view);
    case 'status':
      return agentStatus(context, caller.gone);
    case 'limits':
      if (Object.keys(request.changes).length > 0)
        await context.transferLimits.change(request.changes);
      return context.transferLimits.summary();
    case 'nearby':
    case 'nearbyProve':
    case 'nearbyCheck':
      return context.nearby.answer(request);
    case 'window':
    case 'windowOpened':
    case 'quit':
      return context.windows.answer(request, caller);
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
    case 'offer':
    case 'offerOriginal':
    case 'offerPipe':
      return answerOffer(context, request, caller);
    case 'list':
    case 'listPage':
    case 'findFile':
    case 'changeFile':
    case 'cache':
    case 'ownPool':
    case 'link':
    case 'unlink':
      return answerAboutFiles(context, request, caller);
    case 'folders':
      return answerAboutFolders(context, request, caller);
    case 'file':
      return wholeFile(context, await findPresent(source, request), caller.gone, onProgress);
    case 'delivery':
      return waitForDelivery(context, request, caller);
    case 'next':
      return nextFile({ ...context, ...request, caller, onProgress });
    case 'saved':
      if (!request.isOnlyNoted) await saved.markSaved(request.pool, request.entry);
      // The file is saved, even if the history cannot note that.
      if (request.path) await rockpool.noteSaved(request.pool, request.entry, request.path);
      return null;
    default:
      return answerChange(rockpool, view, request, caller.gone);
  }
}
