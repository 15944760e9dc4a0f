// Blobs that are also saved files. files.test.ts has the whole way from `send` to `receive`.

import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { BLOCK_BYTES, blockCount, leafInput, merkleRoot, sha256Bytes } from '@rockpool/protocol';
import t, { type Test } from 'tap';
import { fileBlobs } from '../src/adapters/blobs.ts';
import type { AgentConnection } from '../src/control/control-client.ts';
import { stampOf } from '../src/originals/original.ts';
import { withReceivedFile } from '../src/saving/received-file.ts';
import { saveFile } from '../src/saving/save-file.ts';

const content = new Uint8Array(randomBytes(6 * BLOCK_BYTES + 7));
const root = merkleRoot(
  Array.from({ length: blockCount(content.length) }, (_, at) =>
    sha256Bytes(leafInput(content.subarray(at * BLOCK_BYTES, (at + 1) * BLOCK_BYTES))),
  ),
);

function start(t: Test, directory: string) {
  const blobs = fileBlobs(directory);
  t.teardown(() => blobs.close());
  const isIntact = (claimed = root) => blobs.hardLinks?.isIntact('ab', claimed, content.length);
  return { blobs, isIntact, firstBytes: () => blobs.read('ab', 0, 4) };
}

async function linkBlob(t: Test) {
  const dir = t.testdir({ blobs: {} });
  const [directory, saved] = [join(dir, 'blobs'), join(dir, 'saved')];
  const agent = start(t, directory);
  await agent.blobs.write('ab', 0, content);
  const end = await agent.blobs.hardLinks?.begin('ab');
  fs.linkSync(join(directory, 'ab'), saved);
  const finish = () => end?.(stampOf(fs.statSync(saved, { bigint: true })));
  return { ...agent, directory, saved, finish };
}

t.test('a read waits for the link, after which nothing is hashed', async (t) => {
  const { firstBytes, finish, isIntact } = await linkBlob(t);
  const reading = firstBytes();
  await finish();
  t.same(await reading, content.slice(0, 4));
  t.equal(await isIntact(new Uint8Array(32)), true);
});

t.test('the blob outlives the saved file, and a move of the data directory', async (t) => {
  const { finish, saved, isIntact, firstBytes, directory } = await linkBlob(t);
  await finish();
  fs.rmSync(saved);
  t.same([await isIntact(), await firstBytes()], [true, content.slice(0, 4)]);
  fs.renameSync(directory, `${directory}2`);
  const moved = start(t, `${directory}2`);
  t.same([await moved.isIntact(), await moved.firstBytes()], [true, content.slice(0, 4)]);
});

t.test('after a kill during the link, an edit is noticed and stays', async (t) => {
  const { saved, directory } = await linkBlob(t);
  t.equal(await start(t, directory).isIntact(), true);
  fs.writeFileSync(saved, 'edit', { flag: 'r+' });
  fs.utimesSync(saved, 0, 0);
  const { firstBytes, isIntact, blobs } = start(t, directory);
  t.same([(await firstBytes()).length, await isIntact()], [0, false]);
  await blobs.remove('ab');
  t.same([fs.readdirSync(directory), fs.statSync(saved).size], [[], content.length]);
});

/** An agent that has `bytes`, and allows every link. */
function agentWith(t: Test, bytes: Uint8Array) {
  const dataDirectory = t.testdir({ blobs: {} });
  const blob = join(dataDirectory, 'blobs/ab');
  fs.writeFileSync(blob, bytes);
  const request: AgentConnection['request'] = async (it) =>
    it.op === 'slice' ? bytes.subarray(it.offset, it.offset + it.length) : true;
  const agent = { dataDirectory, request } as AgentConnection;
  const file = { pool: { id: '', name: '' }, entry: '', name: 'a', size: bytes.length };
  const save = (before = () => {}) =>
    withReceivedFile(agent, { ...file, blob: 'ab', knowsHardLinks: true }, (received) => {
      before();
      return saveFile(received, { directory: dataDirectory });
    });
  return { blob, save };
}

t.test('a blob that is edited while another command copies it is not used', async (t) => {
  const { blob, save } = agentWith(t, content);
  const path = await save(() => fs.appendFileSync(blob, 'edit'));
  t.ok(fs.readFileSync(path).equals(content));
});

t.test('a large file with a long run of zeros is copied, and so gets its holes', async (t) => {
  const path = await agentWith(t, Buffer.alloc(33 * 1024 * 1024).fill(1, 0, 100)).save();
  t.equal(fs.statSync(path).nlink, 1);
});
