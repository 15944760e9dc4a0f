// All that a stranger nearby says to a real receiver on loopback, as a list of messages and slices.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { packFolder } from '@rockpool/client-core';
import { utf8 } from '@rockpool/protocol';
import { type FuzzTarget, sampleOf, valueIn } from '@rockpool/protocol/fuzz';
import { startReceiver } from '../../src/features/nearby/receiver.ts';
import { OPEN_KEY, TLS } from '../../src/features/nearby/wire.ts';
import { AgentError } from '../../src/platform/agent-errors.ts';
import { encodeMessage, encodeSlice } from '../../src/platform/frames.ts';

const HOST = '127.0.0.1';
const NONCE = '00'.repeat(32);
const CONTENT = utf8('tide');

const member = {
  path: utf8('a/b'),
  kind: 'file',
  size: 4,
  modifiedMs: 0,
  read: async () => CONTENT,
} as const;
const packed = packFolder('box', [member]);
assert.ok(packed.ok);

const conversation = (kind: string, name: string, content: Uint8Array) => [
  { type: 'commit', commit: createHash('sha256').update(NONCE).digest('hex') },
  { type: 'hello', nonce: NONCE, name: 'Ada', proof: '' },
  { type: 'ask' },
  { type: 'offer', count: 2, size: 4 + content.length, first: 'note', kind: 'text' },
  { type: 'item', kind: 'text', name: 'note', size: 4 },
  CONTENT,
  { type: 'item', kind, name, size: content.length, isNameDecoded: true },
  content,
];
export const CONVERSATIONS = [
  conversation('file', 'caf%E9.txt', CONTENT),
  conversation('folder', 'box', await packed.value.read(0, packed.value.size)),
];

export function framesOf(parts: readonly unknown[]): Buffer {
  const frameOf = (part: unknown) =>
    part instanceof Uint8Array ? encodeSlice(part) : encodeMessage(part);
  return Buffer.concat(parts.map(frameOf));
}

/** Undefined for values that no frame can carry. */
function framesIn(input: Uint8Array): Buffer | undefined {
  try {
    // No state expects the last message, so the receiver never waits for more.
    return framesOf([...(valueIn(input) as unknown[]), { type: 'last' }]);
  } catch {
    return undefined;
  }
}

export const target: FuzzTarget = {
  samples: CONVERSATIONS.map(sampleOf),
  isCbor: true,
  words: ['../', '/', '.', '%', '%2F', '%00', '\\', '\udc80'],
  bytesMax: 32 * 1024,
  shortRuns: 30,
  async accepts(input) {
    const frames = framesIn(input);
    if (frames === undefined) return false;
    const outer = await mkdtemp(join(tmpdir(), 'rockpool-fuzz-'));
    try {
      const end = await tell(frames, join(outer, 'into'));
      if (end?.error !== undefined && !(end.error instanceof AgentError)) throw end.error;
      assert.deepEqual(
        (await readdir(outer)).filter((name) => name !== 'into'),
        [],
      );
      return end !== undefined && end.error === undefined;
    } finally {
      await rm(outer, { recursive: true });
    }
  },
};

/** Undefined if the greeting is refused. */
async function tell(frames: Buffer, directory: string) {
  let outcome: { readonly error?: unknown } | undefined;
  const receiver = await startReceiver({
    self: { name: 'Ben' },
    directory,
    host: HOST,
    strangers: { onStranger() {}, confirm: async () => true, onGuessing() {} },
    onText() {},
    onSaved() {},
    onEnd(_from, end) {
      outcome = end;
    },
  });
  const pskCallback = () => ({ psk: OPEN_KEY, identity: 'rockpool' });
  const socket = connect({
    ...TLS,
    host: HOST,
    port: receiver.port,
    pskCallback,
    checkServerIdentity: () => undefined,
  });
  socket
    .on('error', () => {})
    .resume()
    .write(frames);
  await new Promise((resolve) => socket.once('close', resolve));
  await receiver.close();
  return outcome;
}
