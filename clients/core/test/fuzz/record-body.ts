// A record that a member has signed, with any body. Another member gets it, exports the pool, and imports that export.

import assert from 'node:assert/strict';
import { concatBytes, encodeCbor } from '@rockpool/protocol';
import { type FuzzTarget, sampleOf, valueIn } from '@rockpool/protocol/fuzz';
import { say } from '../../testing/conversation.ts';
import { stopAll, twoInAPool } from '../../testing/index.ts';
import { archived } from './archived.ts';

/** A history that grew for ever would make each export slower. */
const INPUTS_PER_POOL = 50;
const FIRST_KINDS = ['text', 'file'];

async function newPool() {
  const two = await twoInAPool();
  const record = await two.b.openPool.record(await say(two.b, 'When?\n1. Now\n2. Later'));
  return { ...two, of: record?.id, inputs: 0 };
}
let pool = await newPool();

/** `of: true` stands for the id of a message of the same author. */
const RECORDS = [
  ['text', { v: 1, text: 'High <tide>' }],
  [
    'file',
    {
      v: 1,
      hash: 'sha256',
      root: new Uint8Array(32),
      size: 5,
      type: 'application/x-tar; rockpool-files=2',
      name: 'a.tar',
    },
  ],
  ['edit', { v: 1, of: true, text: 'Where?' }],
  ['reaction', { v: 1, of: true, emoji: '👍', on: 1 }],
  ['poll', { v: 1, of: true, multiple: 1 }],
  ['preview', { v: 1, of: true, size: [4, 3], album: [new Uint8Array(8), 0, 2], caption: 1 }],
  ['vote', { v: 1, of: true, choices: [0, 1] }],
  ['event', { v: 1, of: true, title: 'A', start: '2027-03-27T19:00', zone: 'UTC' }],
  ['eventDate', { v: 1, of: true, date: '2027-03-27', cancelled: 0, start: '2027-03-28' }],
  ['eventAnswer', { v: 1, of: true, date: '2027-03-27', answer: 'yes' }],
  ['mention', { v: 1, of: true, users: [new Uint8Array(32)] }],
  ['ring', { v: 1, of: true, step: 'started' }],
  ['forwarded', { v: 1, of: true }],
  ['notify', { v: 1, of: true }],
  ['clipboard', { v: 1, of: true, crlf: 1, bom: 0 }],
  ['pushRecords', { v: 1, push: new Uint8Array(32) }],
  [
    'folder',
    {
      v: 1,
      definition: { name: 'Maps', nonce: new Uint8Array(16) },
      copy: { number: 1, ms: 1, writes: 1 },
    },
  ],
  ['folderKept', { v: 1, folder: new Uint8Array(32), on: 1 }],
  [
    'parcel',
    {
      v: 1,
      folder: new Uint8Array(32),
      root: new Uint8Array(32),
      size: 5,
      batches: [new Uint8Array(32)],
    },
  ],
  ['folderBackup', { v: 1, definition: { name: 'Club', nonce: new Uint8Array(16) }, on: 1 }],
  [
    'backupParcel',
    {
      v: 1,
      folder: new Uint8Array(32),
      name: new Uint8Array(32),
      secret: new Uint8Array(32),
      hash: new Uint8Array(32),
      head: 5,
      size: 7,
    },
  ],
  ['parcelTaken', { v: 1, of: true, copy: 1, files: 0, bytes: 0, misses: 0 }],
  ['alias', { v: 1, name: 'Kim' }],
  ['picture', { v: 1, image: Uint8Array.of(0xff, 0xd8) }],
  ['seen', { v: 1, upTo: [[new Uint8Array(32), new Uint8Array(16), 1]] }],
] as const;

export const target: FuzzTarget = {
  samples: RECORDS.map(sampleOf),
  isCbor: true,
  words: ['../', '<', '"', '\n', '.'],
  bytesMax: 16 * 1024,
  shortRuns: 16,
  async accepts(input) {
    const record = recordIn(input);
    if (record === undefined) return false;
    if (++pool.inputs > INPUTS_PER_POOL) {
      await stopAll(pool.a, pool.b);
      pool = await newPool();
    }
    const { world, a, b, of } = pool;
    const { kind, fields } = record;
    const body = { ...fields, ...(fields['of'] === true && { of }) } as never;
    const isFirst = FIRST_KINDS.includes(kind);
    await world.time.settled(
      isFirst ? b.openPool.write(kind as never, body) : b.openPool.writeSecond(kind as never, body),
    );
    await world.time.pass(1_000);
    const { files } = await a.succeeds(a.rockpool.exportPools());
    const contents = [];
    for (const { path, content } of files) {
      assert.doesNotMatch(path, /(^|\/)\.{0,2}(\/|$)/);
      contents.push(
        archived(path, concatBytes(...(await world.time.settled(Array.fromAsync(content()))))),
      );
    }
    const report = await a.succeeds(a.rockpool.importPools(contents));
    assert.equal(report.damagedPools, 0);
    return true;
  },
};

/** Undefined unless the writer of the engine can sign it. */
function recordIn(input: Uint8Array) {
  try {
    const [kind, fields] = valueIn(input) as [string, Record<string, unknown>];
    encodeCbor({ ...fields });
    return RECORDS.some(([known]) => known === kind) ? { kind, fields: { ...fields } } : undefined;
  } catch {
    return undefined;
  }
}
