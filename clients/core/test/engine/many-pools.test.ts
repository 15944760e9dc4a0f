import {
  type ChannelFrame,
  decodeChannelFrame,
  encodeCbor,
  type Ref,
  SHARED_SECTIONS_MAX,
} from '@rockpool/protocol';
import t from 'tap';
import { RowWriter } from '../../src/base/store/row-writer.ts';
import { Retries } from '../../src/engine/retries.ts';
import { WatchList } from '../../src/engine/watch-list.ts';
import { ValueSync } from '../../src/features/own-devices/value-sync.ts';
import { SharedValues } from '../../src/identity/values/shared-values.ts';
import type { Peer } from '../../src/net/mesh/peer.ts';
import { MemoryStore, TestWorld } from '../../testing/index.ts';

const REF: Ref = [0, new Uint8Array(32)];

t.test('a device that opens 500 pools one after another sends few watch lists', async (t) => {
  const world = new TestWorld();
  const deps = { ...world.device().platform(), isOnline: () => true, background: () => {} };
  const [pools, sent]: [Ref[], number[]] = [[], []];
  const session = { sendOnce: async () => void sent.push(pools.length) };
  const list = new WatchList({ ...deps, session, retries: new Retries(deps), pools: () => pools });
  while (pools.length < 500) {
    pools.push(REF);
    list.sendSoon();
    await world.time.pass(20);
  }
  await world.time.pass(1_000);
  t.ok(sent.length < 50, `${sent.length} lists`);
  t.equal(sent.at(-1), 500);
});

t.test('[OWN-4] read marks of many pools are compared', async (t) => {
  const store = new MemoryStore();
  const values = new SharedValues({
    store,
    writer: new RowWriter(store),
    user: REF,
    nowMs: () => 1,
    onChanged: () => {},
  });
  const marks = Array.from(
    { length: SHARED_SECTIONS_MAX - 1 },
    (_, at) => `read.${`${at}`.padStart(27, '0')}`,
  );
  await Promise.all([...marks, 'draft'].map((section) => values.set(section, 'a', 1)));
  const sync = new ValueSync({ values, onReceivedAll: () => {}, onStoreFailed: () => {} });
  const sent: ChannelFrame[] = [];
  const peer = { controlBufferedBytes: 0, send: sent.push.bind(sent) } as unknown as Peer;
  const answerTo = (frame: ChannelFrame) => {
    sync.onFrame(peer, frame);
    return sent.splice(0).flatMap((it) => (it.type === 'values' ? [it.section] : []));
  };
  sync.addPeer(peer);
  t.ok(decodeChannelFrame(encodeCbor(sent[0]!)).ok, 'the longest names fit into a frame');
  t.same(answerTo(sent[0]!), []);
  t.same(answerTo({ type: 'digests', sections: [] }), [...marks, 'draft']);
});
