// A broadcast of a program, on a connection of its own.

import { CLIENT_ERRORS } from '@rockpool/client-core';
import type { AgentConnection } from '../../agent/control-client.ts';
import type { BroadcastNews, BroadcastRequest } from '../../control/broadcast-messages.ts';
import type { Broadcast, BroadcastOptions } from '../../library/api.ts';
import type { Connections } from '../../library/connections.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { ReportedError } from '../../platform/failure.ts';

/** How often the library asks for the status, and for who wants to listen. */
const NEWS_MS = 200;

/** Releases `agent` when the broadcast ends. */
export async function startBroadcast(
  connections: Connections,
  agent: AgentConnection,
  pool: string,
  { admit, audio, video, ...options }: BroadcastOptions,
): Promise<Broadcast> {
  await agent.request({
    ...{ op: 'broadcast', pool, isClosed: admit !== undefined, ...options },
    ...(audio && { audio: inBase64(audio) }),
    ...(video && { video: inBase64(video) }),
  } as BroadcastRequest);
  let status = { isEnded: false, listeners: 0, copies: 0, isCongested: false };
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = (request: BroadcastRequest, data?: Uint8Array) => {
    const result = last.then(() => agent.request(request, { read: async () => data }));
    last = result.catch(() => {});
    return result;
  };
  const close = () => {
    status = { isEnded: true, listeners: 0, copies: 0, isCongested: false };
    clearTimeout(timer);
    connections.release(agent);
  };
  const answer = async ({ device, member }: BroadcastNews['asking'][number]) => {
    const decided = await (async () => admit?.(member))().catch(() => false);
    await inTurn({ op: 'broadcastAdmit', device, isAdmitted: decided === true }).catch(() => {});
  };
  const readNews = async () => {
    const news = (await inTurn({ op: 'broadcastNews' })) as BroadcastNews;
    if (news.status.isEnded || status.isEnded) return close();
    status = news.status;
    for (const asking of news.asking) void answer(asking);
    timer.refresh();
  };
  const timer = setTimeout(() => readNews().catch(close), NEWS_MS);
  return {
    status: () => status,
    async push({ track, isKey = false, timestampUs, data }) {
      try {
        if (status.isEnded)
          throw new ReportedError({ code: 'BROADCAST_ENDED', ...CLIENT_ERRORS.BROADCAST_ENDED });
        if (!(data instanceof Uint8Array)) throw new AgentError('ARGUMENT_WRONG', 'data');
        const chunk = { track, isKey, timestampUs, bytes: data.length };
        await inTurn({ op: 'broadcastChunk', ...chunk }, Uint8Array.from(data));
      } catch (error) {
        throw connections.errorFor(error);
      }
    },
    // Closing the connection would end the broadcast too. The request lets the caller wait until it has ended.
    end: () => inTurn({ op: 'broadcastEnd' }).then(close, close),
  };
}

function inBase64<T extends { readonly description?: Uint8Array | undefined }>(track: T) {
  const { description, ...rest } = track;
  return {
    ...rest,
    ...(description && { description: Buffer.from(description).toString('base64') }),
  };
}
