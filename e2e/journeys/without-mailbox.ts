import { journey, tags } from '../kit/journey.ts';
import { choose, directNewcomerSteps, inSettings } from '../kit/pools/pool-settings-steps.ts';

journey.use({ clusterOptions: { nodes: 1, mailbox: false } });

journey(
  'without a mailbox, devices say what they cannot know yet',
  tags({ tier: 'ci', features: ['pools'] }),
  async ({ onCluster: test }) => {
    const [ada, ben] = [await test.person('ada'), await test.person('ben')];
    await test.step('two people are in a pool that hides its history', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
      await ada.createPool('Harbour');
      await ben.joinAsNewcomer(await ada.invite(), 'Skipper');
      await inSettings(ada, (it) =>
        choose(it, 'What newcomers see', 'Only messages after they join'),
      );
      await ben.say('all aboard');
      await ada.reads('all aboard');
    });
    await directNewcomerSteps(test, ada, ben);
  },
);
