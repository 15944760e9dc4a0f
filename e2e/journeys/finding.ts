import assert from 'node:assert/strict';
import { journey, tags } from '../kit/journey.ts';
import { recordTraffic } from '../kit/mailbox/mailbox-traffic.ts';
import { message } from '../kit/messages/message-actions.ts';
import { searchSteps } from '../kit/messages/search-steps.ts';
import { voiceSteps } from '../kit/messages/voice-steps.ts';
import { inSettings, pictureSteps, ruleSteps } from '../kit/pools/pool-settings-steps.ts';
import { expect } from '../kit/waiting.ts';

// The headless shell has no microphone.
journey.use({ usesHeadlessShell: false });

journey(
  'voice messages, search, marked messages, the rules of a pool, and pictures',
  tags({ tier: 'ci', features: ['search', 'pins', 'profiles'] }),
  async ({ onCluster: test }) => {
    const [ada, ben] = [await test.person('ada'), await test.person('ben')];
    const traffic = await recordTraffic([ada]);
    await test.step('two people are in a pool', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink());
      await ada.createPool('Harbour');
      await ada.rename('Ada');
      await ben.joinAsNewcomer(await ada.invite());
      await ben.rename('Ben');
      await ada.isConnectedTo(1);
    });
    await voiceSteps(test, ada, ben);
    await searchSteps(test, ada, ben);
    await pictureSteps(test, ada, ben);
    await ruleSteps(test, ada, ben);
    await test.step('with nobody online, a newcomer learns the rules; the history stays hidden', async () => {
      const [cy, link] = [await test.person('cy'), await ada.invite()];
      await traffic.isQuiet(ada);
      for (const person of [ada, ben]) await person.open('about:blank');
      await cy.open(link);
      await cy.submitName();
      await inSettings(cy, (it) => it.getByRole('definition').getByText('30 days').waitFor());
      await ada.open(test.cluster.origin);
      await ada.say('welcome');
      await cy.reads('welcome');
      await expect(message(cy, 'all aboard')).toHaveCount(0);
    });
    assert.deepEqual([...ada.complaints, ...ben.complaints], []);
  },
);
