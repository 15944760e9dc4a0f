import assert from 'node:assert/strict';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { hasFocus } from '../kit/browser/keyboard-checks.ts';
import { journey, tags } from '../kit/journey.ts';
import { message } from '../kit/messages/message-actions.ts';
import { newerDataSteps } from '../kit/released/newer-data-steps.ts';
import { expect } from '../kit/waiting.ts';

// This is the main job with direct delivery alone.
journey.use({ clusterOptions: { nodes: 3, mailbox: false } });

journey(
  'two people connect by an invite link and exchange messages while a node is killed',
  tags({ tier: 'ci', features: ['sign-in', 'pools'] }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada');
    const ben = await test.person('ben');

    await test.step('the first account is made with one prompt', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
    });
    await test.step('a pool is created', () => ada.createPool('Tide tables'));
    const link = await test.step('an invite link is made', () => ada.invite());
    await test.step('the link says who invites to what, and asks for a name', async () => {
      await ada.open('about:blank');
      await ben.open(link);
      const title = /Ada.* invites you to “.*Tide tables.*”/;
      await ben.page.getByRole('heading', { name: title }).waitFor();
      assert.deepEqual(await accessibilityFaults(ben.page), []);
      await expect(ben.page.getByRole('button')).toHaveText(['Join with a new account']);
      const words = (await ben.page.getByRole('main').allInnerTexts()).join().split(/\s+/);
      assert.ok(words.length <= 36, words.join(' '));
      await ben.press('Join with a new account');
      await hasFocus(ben.page.getByRole('textbox', { name: 'Your name' }));
      await ben.page.keyboard.type('Ben');
      await ben.page.keyboard.press('Enter');
    });
    await test.step('while nobody else is online, no name is made up', async () => {
      await ben.page.getByRole('heading', { name: 'Tide tables', level: 1 }).waitFor();
      await ben.list('Members').getByText('A member', { exact: true }).waitFor();
    });
    await test.step('the names arrive when the inviter is back', async () => {
      await ada.open(test.cluster.origin);
      await ben.list('Members').getByText('Ada', { exact: true }).waitFor();
      await ada.list('Members').getByText('Ben', { exact: true }).waitFor();
    });
    await test.step('both see each other', async () => {
      await Promise.all([ada.seesOnline(2), ben.seesOnline(2)]);
    });
    await test.step('a message travels each way', async () => {
      await ada.say('low water at six');
      await ben.reads('low water at six');
      // Both bubbles must fit side by side, also with a time as wide as 12:48 AM.
      await ben.say('the bucket?');
      await ada.reads('the bucket?');
      const [own, other] = await Promise.all(
        ['low water', 'the bucket'].map((it) =>
          message(ada, it).locator('.entry-bubble').boundingBox(),
        ),
      );
      assert.ok(own && other && other.x + other.width < own.x, 'each has their side');
      await expect(
        message(ada, 'low water').locator('.entry-bubble :is(time, [data-mark])'),
      ).toHaveCount(2);
      await ben.say('Ring me: 0171 2345678');
      await expect(message(ada, 'Ring me').getByRole('link')).toHaveAttribute(
        'href',
        'tel:01712345678',
      );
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
);
