// The history in an export, as the list of its parts. A device of the same person imports it.

import { concatBytes } from '@rockpool/protocol';
import { type FuzzTarget, sampleOf, valueIn } from '@rockpool/protocol/fuzz';
import { readPart } from '../../src/features/archive/history-file.ts';
import { act, say } from '../../testing/conversation.ts';
import { fileOf, stopAll, twoInAPool } from '../../testing/index.ts';
import { archived } from './archived.ts';

const { world, placeA, a, b } = await twoInAPool();
const question = await say(a, 'When?');
await act(b, (it, pool) => it.react(pool, question, '👍', true));
await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('map', Uint8Array.of(1))));
const { files } = await a.succeeds(a.rockpool.exportPools());
const exported = files.find(({ path }) => path.endsWith('history.rockpool'));
const pieces = await Array.fromAsync(exported?.content() ?? []);
const file = await archived('', concatBytes(...pieces)).open();
const parts: unknown[] = [];
for (let part = await readPart(file); part; part = await readPart(file)) parts.push(part);
await stopAll(a, b);
const empty = world.device(placeA.authenticator);
const first = empty.open();
await first.succeeds(first.rockpool.signIn());
await first.until('the pool is there', () => first.view.pools.length === 1);
await first.stop();

function withLength(part: unknown): Uint8Array {
  const body = sampleOf(part);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(body.length);
  return concatBytes(length, body);
}

export const target: FuzzTarget = {
  samples: [sampleOf(parts)],
  isCbor: true,
  bytesMax: 64 * 1024,
  shortRuns: 8,
  async accepts(input) {
    const changed = valueIn(input);
    const bytes = Array.isArray(changed) ? Buffer.concat(changed.map(withLength)) : input;
    const history = archived('history.rockpool', bytes);
    // A device that has the records already would not verify them.
    const device = empty.copy().open();
    await device.until('the pool is there', () => device.view.pools.length === 1);
    const report = await device.succeeds(device.rockpool.importPools([history]));
    await device.stop();
    return report.damagedPools + report.foreignPools + report.refusedMessages === 0;
  },
};
