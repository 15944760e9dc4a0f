// Runs a broadcast over a connection to the agent that is used for nothing else.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { CLIENT_ERRORS } from '@rockpool/client-core';
import type { AgentConnection, Given } from '../../agent/control-client.ts';
import type { Request } from '../../agent/request.ts';
import type { Connections } from '../../library/connections.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { ReportedError } from '../../platform/failure.ts';
import type { Broadcast, BroadcastOptions } from './api.ts';
import { BROADCASTS, type BroadcastUpdate } from './requests.ts';

/** The agent is polled at this interval for the status and for devices that want to listen. */
const UPDATE_MS = 200;

/** Releases `agent` when the broadcast ends. */
export async function startBroadcast(
  connections: Pick<Connections, 'release' | 'errorFor'>,
  agent: AgentConnection,
  pool: string,
  { admit, audio, video, ...options }: BroadcastOptions,
): Promise<Broadcast> {
  await agent.request(BROADCASTS.broadcast, {
    ...{ pool, isClosed: admit !== undefined, ...options },
    ...(audio && { audio: inBase64(audio) }),
    ...(video && { video: inBase64(video) }),
  });
  let status = { isEnded: false, listeners: 0, copies: 0, isCongested: false };
  const queue = new SerialQueue();
  const enqueue = <Input, Result>(
    request: Request<Input, Result>,
    input: Given<Input>,
    data?: Uint8Array,
  ) => queue.run(() => agent.request(request, input, { read: async () => data }));
  const close = () => {
    status = { isEnded: true, listeners: 0, copies: 0, isCongested: false };
    clearTimeout(timer);
    connections.release(agent);
  };
  const answer = async ({ device, member }: BroadcastUpdate['asking'][number]) => {
    const decided = await (async () => admit?.(member))().catch(() => false);
    // A failure is ignored here, because the next `broadcastUpdate` request notices a closed connection.
    await enqueue(BROADCASTS.broadcastAdmit, { device, isAdmitted: decided === true }).catch(
      () => {},
    );
  };
  const readUpdate = async () => {
    const update = await enqueue(BROADCASTS.broadcastUpdate, {});
    if (update.status.isEnded || status.isEnded) return close();
    status = update.status;
    for (const asking of update.asking) void answer(asking);
    timer.refresh();
  };
  const timer = setTimeout(() => readUpdate().catch(close), UPDATE_MS);
  return {
    status: () => status,
    async push({ track, isKey = false, timestampUs, data }) {
      try {
        if (status.isEnded)
          throw new ReportedError({ code: 'BROADCAST_ENDED', ...CLIENT_ERRORS.BROADCAST_ENDED });
        if (!(data instanceof Uint8Array)) throw new AgentError('ARGUMENT_WRONG', 'data');
        const chunk = { track, isKey, timestampUs, bytes: data.length };
        await enqueue(BROADCASTS.broadcastChunk, { ...chunk }, Uint8Array.from(data));
      } catch (error) {
        throw connections.errorFor(error);
      }
    },
    // Closing the connection would end the broadcast too. The request lets the caller wait until it has ended.
    end: () => enqueue(BROADCASTS.broadcastEnd, {}).then(close, close),
  };
}

function inBase64<T extends { readonly description?: Uint8Array | undefined }>(track: T) {
  const { description, ...rest } = track;
  return {
    ...rest,
    ...(description && { description: Buffer.from(description).toString('base64') }),
  };
}
