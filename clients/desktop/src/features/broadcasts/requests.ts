// Lets a connected program be the source of a broadcast. The broadcast ends when the program's connection closes.

import type { Broadcast, BroadcastOptions, Rockpool } from '@rockpool/client-core';
import type { Schema, SchemaType } from '@rockpool/protocol';
import { map, oneOf, uint } from '@rockpool/protocol';
import type { Caller } from '../../agent/control-server.ts';
import type { Named } from '../../agent/pool-events.ts';
import { allPools } from '../../agent/pool-facts.ts';
import {
  anyId,
  flag,
  NAME_CHARACTERS_MAX,
  noInput,
  request,
  requestTable,
  typedText,
  URL_CHARACTERS_MAX,
  unwrap,
} from '../../agent/request.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { SLICE_BYTES_MAX } from '../../platform/frames.ts';
import type { BroadcastStatus } from './api.ts';

/** An update must fit into one message, so devices beyond this number are reported in the next update. */
const ASKING_PER_UPDATE_MAX = 100;

export interface BroadcastUpdate {
  readonly status: BroadcastStatus;
  /** The devices that have asked to listen since the previous update. */
  readonly asking: readonly { readonly device: string; readonly member: Named }[];
}

interface Running {
  status: BroadcastUpdate['status'];
  readonly asking: BroadcastUpdate['asking'][number][];
  /** The map's keys are the ids of the devices that wait for admission. */
  readonly answers: Map<string, (isAdmitted: boolean) => void>;
}

const running = new WeakMap<Caller, Running & { readonly broadcast: Broadcast }>();

/** A track's `description` is encoded in base64. The engine validates the other fields. */
const trackWith = <Facts extends Record<string, Schema<number>>>(facts: Facts) =>
  map({ ...facts, codec: anyId }, { description: typedText(URL_CHARACTERS_MAX) });

const startSchema = map(
  { pool: anyId, isClosed: flag },
  {
    title: typedText(NAME_CHARACTERS_MAX),
    relays: oneOf('members', 'owners', 'nobody'),
    isRecorded: flag,
    isFilm: flag,
    audio: trackWith({ sampleRate: uint(), channels: uint() }),
    video: trackWith({ width: uint(), height: uint() }),
  },
);
const chunkSchema = map({
  track: oneOf('audio', 'video'),
  isKey: flag,
  timestampUs: uint(),
  bytes: uint(SLICE_BYTES_MAX),
});

export const BROADCASTS = requestTable({
  broadcast: request(startSchema, (input, { rockpool, caller }) => start(rockpool, input, caller)),
  /** The agent reads the chunk's data as one slice. */
  broadcastChunk: request(chunkSchema, async ({ bytes, ...chunk }, { caller }) => {
    const { broadcast } = runningOf(caller);
    unwrap(await broadcast.push([{ ...chunk, data: await caller.read(0, bytes) }]));
  }),
  broadcastUpdate: request(noInput, (_, { caller }): BroadcastUpdate => {
    const { status, asking } = runningOf(caller);
    return { status, asking: asking.splice(0, ASKING_PER_UPDATE_MAX) };
  }),
  broadcastAdmit: request(
    map({ device: anyId, isAdmitted: flag }),
    ({ device, isAdmitted }, { caller }) => {
      const { answers } = runningOf(caller);
      answers.get(device)?.(isAdmitted);
      answers.delete(device);
    },
  ),
  broadcastEnd: request(
    noInput,
    async (_, { caller }) => void (await runningOf(caller).broadcast.end()),
  ),
});

function runningOf(caller: Caller) {
  const own = running.get(caller);
  if (own === undefined) throw new AgentError('AGENT_VERSION');
  return own;
}

async function start(
  rockpool: Rockpool,
  { pool, isClosed, audio, video, ...options }: SchemaType<typeof startSchema>,
  caller: Caller,
): Promise<void> {
  if (running.has(caller)) throw new AgentError('AGENT_VERSION');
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
}

function withDescription<T extends { readonly description?: string }>({ description, ...rest }: T) {
  const bytes = description && new Uint8Array(Buffer.from(description, 'base64'));
  return { ...rest, ...(bytes && { description: bytes }) };
}
