// Chromium gathers ICE candidates with our STUN server. For Firefox see the journey `firefox`; for libdatachannel see
// clients/desktop/test.
import { TranslatedStun } from '@rockpool/desktop/testing';
import t from 'tap';
import { openBrowser } from '../kit/browser/browser.ts';
import { gatherReflexive } from '../kit/browser/gather.ts';

const browser = await openBrowser();
t.teardown(() => browser.close());

for (const batched of [true, false]) {
  const way = batched ? 'in batches' : 'one by one';
  t.test(`Chromium learns its addresses from our STUN server, ${way}`, async (t) => {
    const stun = await TranslatedStun.start({ batched });
    t.teardown(() => stun.stop());
    const page = await browser.newPage();
    const learned = await page.evaluate(gatherReflexive, [stun.url]);
    t.ok(learned.length > 0, 'Chromium learned an address');
    t.ok(
      learned.every((address) => stun.told.has(address)),
      'the server returned all of these addresses',
    );
  });
}
