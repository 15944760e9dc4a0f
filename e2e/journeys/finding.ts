import assert from 'node:assert/strict';
import { journey, tags } from '../kit/journey.ts';
import { searchSteps } from '../kit/messages/search-steps.ts';
import { voiceSteps } from '../kit/messages/voice-steps.ts';
import { pictureSteps, ruleSteps } from '../kit/pools/pool-settings-steps.ts';

// The headless shell has no microphone.
journey.use({ usesHeadlessShell: false });

journey(
  'voice messages, search, marked messages, the rules of a pool, and pictures',
  tags({ tier: 'ci', features: ['search', 'pins', 'profiles'] }),
  async ({ onCluster: test }) => {
    const [ada, ben] = [await test.person('ada'), await test.person('ben')];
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
    assert.deepEqual([...ada.complaints, ...ben.complaints], []);
  },
);
