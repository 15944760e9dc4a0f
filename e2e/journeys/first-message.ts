import assert from 'node:assert/strict';
import { accessibilityFaults } from '../kit/accessibility.ts';
import type { Journey } from '../kit/journey.ts';
import { newerDataSteps } from '../kit/newer-data-steps.ts';

export const journey: Journey = {
  name: 'first-message',
  tier: 'ci',
  summary: 'two people connect by an invite link and exchange messages while a node is killed',
  runOnCluster: async (test) => {
    const ada = await test.person('ada');
    const ben = await test.person('ben');

    await test.step('the first account is made with one prompt', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink());
    });
    await test.step('a pool is created', () => ada.createPool('Tide tables'));
    const link = await test.step('an invite link is made', () => ada.invite());
    await test.step('a second person joins by the link', () => ben.joinAsNewcomer(link));
    await test.step('both see each other', async () => {
      await Promise.all([ada.seesOnline(2), ben.seesOnline(2)]);
    });
    await test.step('a message travels each way', async () => {
      await ada.say('low water at six');
      await ben.reads('low water at six');
      await ben.say('I bring the bucket');
      await ada.reads('I bring the bucket');
    });

    await test.step('the conversation has no accessibility faults', async () => {
      assert.deepEqual(await accessibilityFaults(ada.page), []);
    });

    const pid = (await test.cluster.nodePids()).get(2) ?? 0;
    await test.step('messages arrive while node 2 is down', async () => {
      await test.cluster.killNode(2);
      await ada.say('still here?');
      await ben.reads('still here?');
      await ben.say('of course');
      await ada.reads('of course');
    });
    await test.step('node 2 is started again', () => test.cluster.nodeRestarted(2, pid));
    await test.step('the conversation remains after a reload', async () => {
      await Promise.all([ada.reload(), ben.reload()]);
      await Promise.all([ada.reads('of course'), ben.reads('low water at six')]);
    });
    await test.step('a person joins another pool by a link that the running page opens', async () => {
      await ben.createPool('Rock samples');
      await ada.joinAsMember(await ben.invite());
      await ben.say('granite');
      await ada.reads('granite');
    });
    await newerDataSteps(test, { writer: ben, reader: ada, text: 'granite' });
  },
};
