import assert from 'node:assert/strict';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { type ClusterTest, journey, report, tags } from '../kit/journey.ts';
import { broadcastCounter, copiesOf, crashRelay, gatherAudience } from '../kit/live/audience.ts';
import { unplugCamera } from '../kit/live/counter-camera.ts';
import { countPlayedBlocks } from '../kit/live/sound.ts';
import { keepShot } from '../kit/options.ts';
import { becomes } from '../kit/waiting.ts';

// The headless shell has no microphone.
journey.use({ usesHeadlessShell: false });

journey(
  'one page broadcasts to four while the page that forwards is killed',
  tags({ tier: 'ci', features: ['broadcasts'], runsAlone: true }),
  ({ onCluster }) => broadcast(onCluster, 4),
);

journey(
  'one page broadcasts to eight while a page that forwards is killed',
  tags({ tier: 'nightly' }),
  ({ onCluster }) => broadcast(onCluster, 8),
);

async function broadcast(test: ClusterTest, listeners: number): Promise<void> {
  const { source, others } = await test.step('all are in a pool', async () =>
    gatherAudience(await test.cluster.firstAdminLink(), listeners, (name) => test.person(name)));
  const viewers = await test.step('all see the picture', () => broadcastCounter(source, others));
  await test.step('the source sends three copies, and listeners the others', async () => {
    // Each page reports once a second, so a listener that has just moved is counted twice.
    const count = async () => (await Promise.all(viewers.map(copiesOf))).reduce((a, b) => a + b);
    await becomes(count, listeners - 3);
  });
  const { remaining } = await test.step('a page that forwards is killed', async () => {
    // This fails unless all others see the picture again. The bench `live` measures how soon.
    const after = await crashRelay(viewers);
    report(`the longest gap: ${after.gapMs} ms`);
    return after;
  });
  const [ben, cem, ...rest] = remaining.map(({ person }) => person);
  if (ben === undefined || cem === undefined) throw new Error('listeners are missing');
  await Promise.all(rest.map((person) => person.leave()));
  await test.step('the panels have no accessibility faults', async () => {
    for (const person of [source, ben]) {
      assert.deepEqual(await accessibilityFaults(person.page), []);
      await keepShot(person, `broadcast-${person.name}`);
    }
  });
  await test.step('the camera disappears, and the sound goes on', async () => {
    await unplugCamera(source.page);
    await source.page.getByText('The camera is gone').waitFor();
    await (await countPlayedBlocks(ben.page)).untilHeard();
  });
  await test.step('the broadcast is ended from the list of pools of a narrow window', async () => {
    await source.page.setViewportSize({ width: 360, height: 740 });
    await source.press('All pools');
    await source.page.locator('.live-brief').getByLabel('End the broadcast').click();
    await ben.page.getByText('The broadcast has ended.').waitFor();
    await source.page.setViewportSize({ width: 1100, height: 760 });
  });
  assert.deepEqual([...source.complaints, ...ben.complaints, ...cem.complaints], []);
}
