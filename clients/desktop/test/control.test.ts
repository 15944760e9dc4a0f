// The client and the server of the agent's control socket.

import { existsSync, statSync, writeFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { twoInAPool } from '@rockpool/client-core/testing';
import fc from 'fast-check';
import t from 'tap';
import { AGENT } from '../src/agent/agent-requests.ts';
import { AgentConnection } from '../src/agent/control-client.ts';
import { readAnswer, readRequest, requestMessage } from '../src/agent/control-messages.ts';
import { type Caller, startControlServer } from '../src/agent/control-server.ts';
import { ACTIONS } from '../src/agent/program-actions.ts';
import { FILES } from '../src/features/files/requests.ts';
import { MESSAGES } from '../src/features/messages/requests.ts';
import { AgentError } from '../src/platform/agent-errors.ts';
import { type Failure, failureOf } from '../src/platform/failure.ts';
import {
  encodeMessage,
  encodeSlice,
  type Frame,
  FrameReader,
  SLICE_BYTES_MAX,
} from '../src/platform/frames.ts';
import { handlerOf } from './kit/request-handler.ts';
import { shortDirectory } from './kit/short-directory.ts';

t.test('frames are decoded correctly, however the stream is split into chunks', (t) => {
  const frame = fc.oneof(
    fc
      .jsonValue()
      .map((value) => ({ bytes: encodeMessage(value), message: JSON.stringify(value) })),
    fc
      .uint8Array({ maxLength: 3_000 })
      .map((bytes) => ({ bytes: encodeSlice(bytes), slice: bytes })),
  );
  const property = fc.property(
    fc.array(frame, { maxLength: 8 }),
    fc.array(fc.integer({ min: 1, max: 700 }), { minLength: 1 }),
    (frames, cuts) => {
      const stream = Buffer.concat(frames.map(({ bytes }) => bytes));
      const reader = new FrameReader();
      const read: Frame[] = [];
      for (let at = 0, i = 0; at < stream.length; i++) {
        const end = at + (cuts[i % cuts.length] ?? 1);
        read.push(...(reader.push(new Uint8Array(stream.subarray(at, end))) ?? []));
        at = end;
      }
      t.equal(read.length, frames.length);
      read.forEach((received, i) => {
        const sent = frames[i];
        if (received.kind === 'message')
          t.equal(JSON.stringify(received.value), sent && 'message' in sent && sent.message);
        else t.same(received.bytes, sent && 'slice' in sent && sent.slice);
      });
    },
  );
  fc.assert(property, { numRuns: 50 });
  t.end();
});

t.test('a slice has a buffer of its own, so that it and the chunk can be freed', async (t) => {
  const [frame] = new FrameReader().push(encodeSlice(Uint8Array.of(1, 2, 3))) ?? [];
  t.equal(frame?.kind === 'slice' && frame.bytes.buffer.byteLength, 3);
});

t.test('invalid frames and messages are refused without an exception', (t) => {
  fc.assert(
    fc.property(fc.array(fc.uint8Array({ maxLength: 64 })), (chunks) => {
      const reader = new FrameReader();
      for (const chunk of chunks) reader.push(chunk);
    }),
  );
  const tooLong = new Uint8Array(5);
  new DataView(tooLong.buffer).setUint32(0, SLICE_BYTES_MAX + 2);
  tooLong[4] = 1;
  t.equal(new FrameReader().push(tooLong), undefined);
  t.equal(new FrameReader().push(new Uint8Array([0, 0, 0, 1, 7])), undefined, 'an unknown kind');
  const value = fc.oneof(fc.jsonValue(), fc.record({ v: fc.constant(1), op: fc.string() }));
  fc.assert(
    fc.property(value, (any) => {
      readRequest(any);
      readAnswer(any);
    }),
  );
  t.same(readRequest(requestMessage({ op: 'next', wait: true })), { op: 'next', wait: true });
  t.equal(readRequest({ v: 2, op: 'pools' }), undefined);
  t.end();
});

t.test(
  'an agent refuses a request that its declaration does not allow, and so does the client',
  async (t) => {
    const { world, b, placeB } = await twoInAPool();
    const directory = shortDirectory(t);
    const server = await startControlServer(
      directory,
      await handlerOf(b.rockpool, placeB, world.time),
    );
    t.teardown(() => server.close());
    for (const wrong of [
      { v: 1, op: 'pools', more: 1 },
      { v: 1, op: 'constructor' },
      { v: 1, op: 'next', wait: 1 },
      { v: 1, op: 'slice', pool: 'p', entry: 'e', offset: -1, length: 1 },
      { v: 1, op: 'slice', pool: 'p', entry: 'e', offset: 0, length: SLICE_BYTES_MAX + 1 },
      { v: 1, op: 'say', pool: 'p', text: 'x'.repeat(40_000) },
      { v: 1, op: 'delivery', pool: 'p', entries: [1] },
    ]) {
      const response = await responseTo(join(directory, 'agent.sock'), encodeMessage(wrong));
      t.match(response, /AGENT_VERSION/, JSON.stringify(wrong).slice(0, 60));
    }
    const agent = await AgentConnection.open(directory);
    for (const [name, input] of Object.entries({
      wait: { wait: 1 },
      pool: { wait: true, pool: 'x'.repeat(200) },
      more: { wait: true, more: 1 },
    })) {
      await t.rejects(agent.request(FILES.next, input as never), {
        code: 'ARGUMENT_WRONG',
        detail: name,
      });
    }
    await t.rejects(agent.request(FILES.next, {} as never), {
      code: 'ARGUMENT_WRONG',
      detail: 'wait',
    });
    t.match(await agent.request(AGENT.pool, { choice: 'me' }), { isOwn: true });
    agent.close();
  },
);

t.test('a request gets progress events, sends slices, and gets a result', async (t) => {
  const directory = shortDirectory(t);
  const content = new Uint8Array(SLICE_BYTES_MAX).fill(7);
  const server = await startControlServer(directory, async (request, caller) => {
    if (request.op === 'slice') return { slice: content };
    if (request.op === 'say') throw new AgentError('POOL_UNKNOWN', '"x".');
    if (request.op === 'saved') throw new Error('a secret path');
    if (request.op !== 'offer') return { value: null };
    const progress = { entry: 'e', name: 'n', size: 4, bytes: 2, bytesPerSecond: 0, devices: 0 };
    caller.sendProgress({ ...progress, online: 1 });
    return { value: [...(await caller.read(3, 4))] };
  });
  t.teardown(() => server.close());
  t.equal(statSync(join(directory, 'agent.sock')).mode & 0o777, 0o600);
  const agent = await AgentConnection.open(directory);
  const offer = { pool: 'p', name: 'n', size: 4, mediaType: 't' } as const;
  const events: number[] = [];
  const callbacks = {
    onProgress: ({ bytes }: { readonly bytes: number }) => void events.push(bytes),
    read: async (offset: number, length: number) => new Uint8Array(length).fill(offset),
  };
  t.same(await agent.request(FILES.offer, offer, callbacks), [3, 3, 3, 3]);
  t.same(events, [2]);
  const changed = { read: async () => undefined };
  t.match(await failure(agent.request(FILES.offer, offer, changed)), { code: 'SEND_CHANGED' });
  const slice = { pool: 'p', entry: 'e', offset: 0, length: 1 } as const;
  t.equal(Buffer.compare(await agent.request(FILES.slice, slice), content), 0);
  t.match(await failure(agent.request(MESSAGES.say, { pool: 'p', text: 'x' })), {
    code: 'POOL_UNKNOWN',
    message: 'You are not in a pool with this name. "x".',
  });
  t.match(await failure(agent.request(FILES.saved, { pool: 'p', entry: 'e' })), {
    code: 'AGENT_FAILED',
    message: 'Something went wrong in the agent.',
  });
  agent.close();
});

t.test(
  'an abandoned socket is replaced; without an agent, the error names the command',
  async (t) => {
    const directory = shortDirectory(t);
    await t.rejects(AgentConnection.open(directory), {
      code: 'AGENT_NOT_RUNNING',
      message: /rockpool agent/,
    });
    writeFileSync(join(directory, 'agent.sock'), 'left over');
    const server = await startControlServer(directory, async () => ({ value: 1 }));
    const agent = await AgentConnection.open(directory);
    t.equal(await agent.request(AGENT.pools, {}), 1);
    await server.close();
    await t.rejects(agent.request(AGENT.pools, {}), { code: 'AGENT_STOPPED' });
    t.notOk(existsSync(join(directory, 'agent.sock')));
    const long = join(directory, 'x'.repeat(100));
    await t.rejects(
      startControlServer(long, async () => ({ value: 1 })),
      { code: 'AGENT_SOCKET' },
    );
  },
);

t.test('a disconnected command is noticed; unexpected frames are refused', async (t) => {
  const directory = shortDirectory(t);
  const { promise: connected, resolve: onConnected } = Promise.withResolvers<Caller>();
  const server = await startControlServer(directory, async (_request, caller) => {
    onConnected(caller);
    await new Promise((_, reject) => caller.gone.addEventListener('abort', reject));
    return { value: null };
  });
  t.teardown(() => server.close());
  const agent = await AgentConnection.open(directory);
  const waiting = agent.request(FILES.next, { wait: true });
  const { gone } = await connected;
  const disconnected = new Promise((resolve) => gone.addEventListener('abort', resolve));
  agent.close();
  await t.rejects(waiting, { code: 'AGENT_STOPPED' });
  await disconnected;
  for (const bytes of [
    encodeMessage({ v: 9, op: 'pools' }),
    encodeSlice(new Uint8Array(1)),
    new Uint8Array([255, 255, 255, 255, 255]),
    Buffer.concat([
      encodeMessage(requestMessage({ op: 'pools' })),
      encodeMessage(requestMessage({ op: 'pools' })),
    ]),
  ]) {
    t.match(await responseTo(join(directory, 'agent.sock'), bytes), /AGENT_VERSION/);
  }
});

function responseTo(path: string, bytes: Uint8Array): Promise<string> {
  return new Promise((resolve) => {
    const socket = createConnection(path, () => socket.write(bytes));
    let text = '';
    socket.on('data', (chunk) => {
      text += chunk.toString();
    });
    socket.on('close', () => resolve(text));
  });
}

/** The failure of a request; undefined if it succeeds. */
async function failure(request: Promise<unknown>): Promise<Failure | undefined> {
  return request.then(() => undefined, failureOf);
}

t.test('a request or an answer that is too large fails alone', async (t) => {
  const directory = shortDirectory(t);
  const large = 'x'.repeat(300_000);
  const server = await startControlServer(directory, async ({ op }) => ({
    value: op === 'pools' ? large : 'small',
  }));
  t.teardown(() => server.close());
  const agent = await AgentConnection.open(directory);
  t.teardown(() => agent.close());
  await t.rejects(agent.request(AGENT.pools, {}), { message: /^AGENT_FAILED: .* too large/ });
  for (const wrong of [large, 1n])
    await t.rejects(agent.request(ACTIONS.action, { name: 'vote', args: [wrong] }), {
      code: 'ARGUMENT_WRONG',
    });
  t.equal(await agent.request(AGENT.pool, { choice: 'me' }), 'small');
});
