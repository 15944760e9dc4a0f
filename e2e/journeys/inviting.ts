import assert from 'node:assert/strict';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { type BrowserTest, journey, tags } from '../kit/journey.ts';
import type { Person } from '../kit/person.ts';
import { changeMember, inviteGroup } from '../kit/pools/membership.ts';
import { becomes, expect } from '../kit/waiting.ts';

journey(
  'several invite links in a row, and an owner who loses the role while inviting',
  tags({ tier: 'nightly' }),
  async ({ onCluster: test }) => {
    const [ada, ben] = [await test.person('ada'), await test.person('ben')];
    await ada.createAccount(await test.cluster.firstAdminLink());
    await ada.createPool('Harbour');
    await ada.rename('Ada');
    const used = await ada.invite();
    await test.step('the open dialog says who has joined', async () => {
      await ada.press('Invite');
      await ben.joinAsNewcomer(used);
      await ben.rename('Ben');
      await ada.page.getByRole('dialog').getByText('Ben has joined.').waitFor();
      await ada.press('Close');
    });
    await linkSteps(test, ada);
    await test.step('the dialog of a former owner does not open again by itself', async () => {
      await changeMember(ada, 'Ben', 'Make an owner');
      await ben.press('Invite');
      await ben.page.getByRole('textbox', { name: 'Invite link' }).waitFor();
      await changeMember(ada, 'Ben', 'Take back the owner’s rights');
      await ben.page.waitForFunction(() => !location.hash.includes('dialog='));
      await changeMember(ada, 'Ben', 'Make an owner');
      await ben.button('Invite').waitFor();
      await expect(ben.page.getByRole('dialog')).toHaveCount(0);
    });
    await test.step('a used link that the pool has forgotten says what may have happened', async () => {
      const cy = await test.person('cy');
      await cy.open(used);
      await cy.page
        .getByText(/it has been used, was withdrawn.* Ask “Ada” for a new link/)
        .waitFor();
    });
    assert.deepEqual([...ada.complaints, ...ben.complaints], []);
  },
);

async function linkSteps(test: BrowserTest, ada: Person): Promise<void> {
  const { page } = ada;
  const link = () => page.getByRole('textbox', { name: 'Invite link' }).inputValue();
  const people = page.getByRole('combobox', { name: 'For how many' });
  const earlier = page.getByText('You made this link earlier');
  await test.step('a second person gets another link', async () => {
    await ada.list('Members').getByText('Ben').first().waitFor();
    const first = await ada.invite();
    await ada.press('Invite');
    await earlier.waitFor();
    await ada.press('Make another link');
    await earlier.waitFor({ state: 'detached' });
    await expect.poll(link).not.toBe(first);
    await ada.press('Close');
  });
  await test.step('a link for a group is not taken for a link for one person', async () => {
    const group = await inviteGroup(ada, 20);
    await ada.press('Invite');
    await becomes(async () => [await link(), await people.inputValue()], [group, '20']);
    await people.selectOption('1');
    await expect(ada.button('Copy link')).toBeDisabled();
    assert.deepEqual(await accessibilityFaults(page), []);
    await ada.press('Make a link for 1 person');
    await page.getByText(/^For 1 person, until .* Whoever has the link/).waitFor();
    await expect.poll(link).not.toBe(group);
    await ada.press('Close');
  });
  await test.step('a link for 30 days is shown again after a reload, and no other is made', async () => {
    const lifetime = page.getByRole('combobox', { name: 'For how long' });
    await ada.press('Invite');
    await expect(lifetime).toHaveValue('7');
    await lifetime.selectOption('30');
    await expect(ada.button('Copy link')).toBeDisabled();
    await ada.press('Make another link');
    await earlier.waitFor({ state: 'detached' });
    const [long, open] = [await link(), await ada.button('Withdraw').count()];
    await ada.press('Close');
    await page.waitForFunction(() => !location.hash.includes('dialog='));
    await page.reload();
    await ada.press('Invite');
    await earlier.waitFor();
    await becomes(async () => [await link(), await lifetime.inputValue()], [long, '30']);
    await expect(ada.button('Withdraw')).toHaveCount(open);
    await ada.press('Close');
    await page.waitForFunction(() => !location.hash.includes('dialog='));
    await page.reload();
    assert.notEqual(await ada.invite(), long);
  });
}
