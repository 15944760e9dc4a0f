// A device whose store takes no write.

import t from 'tap';
import { say } from '../../testing/conversation.ts';
import { stopAll, twoInAPool } from '../../testing/index.ts';

for (const poolsSleep of [true, false]) {
  t.test(
    `a device without space opens for reading, with pools that ${poolsSleep ? 'sleep' : 'stay open'}`,
    async (t) => {
      const { world, a, b, placeB } = await twoInAPool();
      await say(a, 'before');
      await b.stop();
      await say(a, 'meanwhile');
      const { store } = placeB;
      const write = store.write.bind(store);
      store.write = () => Promise.reject(new DOMException('full', 'QuotaExceededError'));
      placeB.poolsSleep = poolsSleep;
      const full = placeB.open();
      await world.time.pass(60_000);
      t.equal(full.view.stage, 'signedIn');
      full.rockpool.setActivePool(full.pool.id);
      await world.time.pass(5_000);
      t.equal(full.texts[0], 'before');
      t.equal(await full.failureOf(full.rockpool.sendText(full.pool.id, 'refused')), 'STORE_FULL');

      store.write = write;
      await say(full, 'with room again');
      await world.time.pass(120_000);
      for (const { texts } of [a, full]) t.same(texts, ['before', 'meanwhile', 'with room again']);
      await stopAll(a, full);
    },
  );
}
