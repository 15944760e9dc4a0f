// Lets a connected program be the source of a broadcast.

import type { Broadcast, BroadcastOptions, Rockpool } from '@rockpool/client-core';
import { unwrap } from '../../agent/change-requests.ts';
import type { Caller } from '../../agent/control-server.ts';
import { allPools } from '../../agent/pool-facts.ts';
import type { BroadcastNews, BroadcastRequest } from '../../control/broadcast-messages.ts';
import type { Request } from '../../control/messages.ts';
import { AgentError } from '../../platform/agent-errors.ts';

/** So that the news fit into one message. The others follow with the next. */
const ASKING_PER_NEWS_MAX = 100;

interface Running {
  broadcast?: Broadcast;
  status: BroadcastNews['status'];
  readonly asking: BroadcastNews['asking'][number][];
  /** By device. */
  readonly answers: Map<string, (isAdmitted: boolean) => void>;
}

const running = new WeakMap<Caller, Running>();

export function isBroadcastRequest(request: Request): request is BroadcastRequest {
  return request.op.startsWith('broadcast');
}

export async function answerAboutBroadcast(
  rockpool: Rockpool,
  request: BroadcastRequest,
  caller: Caller,
): Promise<BroadcastNews | null> {
  const own = running.get(caller);
  if (request.op === 'broadcast' && own === undefined) return start(rockpool, request, caller);
  if (request.op === 'broadcast' || !own?.broadcast) throw new AgentError('AGENT_VERSION');
  if (request.op === 'broadcastNews')
    return { status: own.status, asking: own.asking.splice(0, ASKING_PER_NEWS_MAX) };
  if (request.op === 'broadcastChunk') {
    const { track, isKey, timestampUs, bytes } = request;
    const data = await caller.read(0, bytes);
    unwrap(await own.broadcast.push([{ track, isKey, timestampUs, data }]));
  } else if (request.op === 'broadcastAdmit') {
    own.answers.get(request.device)?.(request.isAdmitted);
    own.answers.delete(request.device);
  } else await own.broadcast.end();
  return null;
}

async function start(
  rockpool: Rockpool,
  {
    op: _,
    pool,
    isClosed,
    audio,
    video,
    ...options
  }: Extract<BroadcastRequest, { op: 'broadcast' }>,
  caller: Caller,
): Promise<null> {
  const status = { isEnded: false, listeners: 0, copies: 0, isCongested: false };
  const own: Running = { status, asking: [], answers: new Map() };
  const admit: BroadcastOptions['admit'] = ({ userId: id, deviceId: device }) => {
    const { members } = allPools(rockpool.view()).find((it) => it.id === pool) ?? {};
    const name = members?.find(({ userId }) => userId === id)?.name ?? '';
    own.asking.push({ device, member: { id, name } });
    return new Promise((answer) => own.answers.set(device, answer));
  };
  const broadcast = unwrap(
    await rockpool.startBroadcast(pool, {
      ...options,
      ...(audio && { audio: withDescription(audio) }),
      ...(video && { video: withDescription(video) }),
      ...(isClosed && { admit }),
      onStatus: (next) => Object.assign(own, { status: next }),
    }),
  );
  running.set(caller, Object.assign(own, { broadcast }));
  caller.gone.addEventListener('abort', () => void broadcast.end());
  if (caller.gone.aborted) await broadcast.end();
  return null;
}

function withDescription<T extends { readonly description?: string }>({ description, ...rest }: T) {
  const bytes = description && new Uint8Array(Buffer.from(description, 'base64'));
  return { ...rest, ...(bytes && { description: bytes }) };
}
