// What a device shows of a path through a member.

import t from 'tap';
import { userOf } from '../../testing/conversation.ts';
import { transferOf, untilComplete } from '../../testing/files.ts';
import { fileOf, reopen, stopAll } from '../../testing/index.ts';
import { deviceOf, pathTo, relayedPair } from '../../testing/relayed-pair.ts';
import type { TestDevice } from '../../testing/test-client.ts';

t.test('the connection check names the member’s device that relays', async (t) => {
  const { relay, a, b } = await relayedPair();
  await a.until('the round trip is known', () => pathTo(a, b)?.roundTripMs !== undefined);
  const { peers } = await a.succeeds(a.rockpool.checkConnection());
  const [toB, toRelay] = [b, relay].map((it) => peers.find((p) => p.deviceId === deviceOf(it)));
  t.match(toB, {
    tone: 'fair',
    words: `Connected through ${toRelay?.person.name} (`,
    relayed: true,
    through: { deviceId: deviceOf(relay), isMine: false },
    roundTripMs: Number,
  });
  t.match(toRelay, { words: /^Direct/, relayed: false, through: undefined });
  await stopAll(a, b, relay);
});

t.test('a file that went through a member says so, also after a reload', async (t) => {
  const { relay, a, b, places } = await relayedPair();
  const send = async (to: typeof a, fill: number) => {
    const file = fileOf('a.bin', new Uint8Array(300_000).fill(fill));
    const offered = a.rockpool.offerFile(a.pool.id, file, { whisperTo: userOf(to) });
    const { entryId } = await a.succeeds(offered);
    await untilComplete(to, entryId);
    return entryId;
  };
  const [relayed, direct] = [await send(b, 1), await send(relay, 2)];
  for (const client of [a, b]) {
    t.match(transferOf(client, relayed), { isThroughMember: true, bytesThroughServer: 0 });
  }
  t.match(transferOf(relay, direct), { state: 'complete', isThroughMember: undefined });
  await b.stop();
  const again = await reopen(places.get(b) as TestDevice);
  await untilComplete(again, relayed);
  t.equal(transferOf(again, relayed)?.isThroughMember, true);
  await stopAll(a, again, relay);
});
