import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { recordTraffic } from '../kit/mailbox/mailbox-traffic.ts';
import { act } from '../kit/messages/message-actions.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { changeMember } from '../kit/pools/membership.ts';
import { expect } from '../kit/waiting.ts';

const AWAY = 'about:blank';
const PHONE = { width: 360, height: 740 };
const TEXT = 'The key is with the baker';

journey(
  'without a mailbox, an owner who was away removes a member, and what another one had read stays for all',
  tags({ tier: 'ci', features: ['moderation'] }),
  async ({ onCluster: test }) => {
    const { ada, ben, cam, pool, mark } = await writeWhileOwnerIsAway(test, false);
    const shoot = (person: Person, name: string) => keepShot(person, `removal-${name}`);
    await test.step('the owner, alone, removes Cam; Ben still has the message', async () => {
      await ada.open(pool);
      await changeMember(ada, 'Cam', 'Remove from this pool');
      await ben.open(pool);
      await mark.waitFor();
      await ben.reads(TEXT);
      await shoot(ben, 'witness');
    });
    await test.step('the owner is shown it, keeps it, and both have it', async () => {
      await ada.press('Review');
      const dialog = ada.page.getByRole('dialog', { name: 'Keep these messages?' });
      await dialog.getByText(/only Ben received them/).waitFor();
      await dialog.getByText(TEXT).waitFor();
      await shoot(ada, 'question');
      await ada.press('Keep for everybody');
      await dialog.waitFor({ state: 'detached' });
      await ada.reads(TEXT);
      await mark.waitFor({ state: 'detached' });
    });
    await test.step('Cam comes back, and the list says what has happened', async () => {
      const note = cam.page.getByLabel('Pools', { exact: true }).getByText(/removed you from/);
      await cam.open(pool);
      await note.waitFor();
      await cam.page.reload();
      await note.waitFor();
      await cam.page.getByRole('heading', { name: /^You are no longer in/ }).waitFor();
      await shoot(cam, 'removed');
      await cam.page.setViewportSize(PHONE);
      await cam.open(test.cluster.origin);
      await note.waitFor();
      await cam.button('Settings').waitFor();
      await shoot(cam, 'phone');
      await cam.page.getByRole('button', { name: /^Dismiss the note about/ }).click();
      await note.waitFor({ state: 'detached' });
      await cam.button('New pool').waitFor();
    });
    await takeCharge(test, { ada, ben, pool });
  },
);

journey(
  'an owner who was away removes a member, and the mailbox has what that one wrote before',
  tags({ tier: 'ci', features: ['moderation'] }),
  async ({ onCluster: test }) => {
    const { ada, ben, pool, mark } = await writeWhileOwnerIsAway(test, true);
    const wide = ada.page.viewportSize() ?? PHONE;
    await test.step('the owner is asked before a removal, and cancels it', async () => {
      await ada.open(pool);
      await ada.press('Change the membership of Cam');
      await ada.page.setViewportSize(PHONE);
      await ada.press('Remove from this pool');
      await expect(ada.page.getByText(/^Remove .?Cam.? from/)).toBeFocused();
      await keepShot(ada, 'removal-asked');
      await ada.press('Cancel');
      await expect(ada.button('Remove from this pool')).toBeFocused();
      await ada.page.setViewportSize(wide);
      await ada.press('Close');
      await ada.leavesDialog();
    });
    await test.step('the owner, alone, removes Cam; both have the message, and nobody is asked', async () => {
      await changeMember(ada, 'Cam', 'Remove from this pool');
      await ada.reads(TEXT);
      await ben.open(pool);
      await ben
        .list('Messages')
        .getByText(/removed .?Cam/)
        .waitFor();
      await ben.reads(TEXT);
      for (const doubt of [mark, ada.button('Review')]) await expect(doubt).toHaveCount(0);
    });
  },
);

async function takeCharge(
  test: ClusterTest,
  { ada, ben, pool }: { readonly ada: Person; readonly ben: Person; readonly pool: string },
) {
  await test.step('Ben is silenced and told so, and can still report a message', async () => {
    await ada.press('Change the membership of Ben');
    await ada.press('Silence');
    await ben.page.getByText(/^An owner has silenced you/).waitFor();
    await ben
      .list('Messages')
      .getByText(/silenced you/)
      .waitFor();
    await ada.press('Close');
    await ada.leavesDialog();
    await act(ben, TEXT, 'Report');
    await ben.page
      .getByRole('dialog', { name: 'Report this message?' })
      .getByRole('button', { name: 'Report' })
      .click();
    await ada.reads('I report this message.');
    await ben.page.setViewportSize(PHONE);
    await keepShot(ben, 'removal-silenced');
  });
  await test.step('Ben is removed from two pools at once, with his messages', async () => {
    await ada.createPool('Committee', { declinesMailbox: true });
    await ben.joinAsMember(await ada.invite());
    await ada.button('Change the membership of Ben').waitFor();
    await ada.open(pool);
    await ada.reads('Hello from Ben');
    await ada.press('Change the membership of Ben');
    await ada.page.setViewportSize(PHONE);
    await ada.page.getByRole('checkbox', { name: /^Also in .*Committee/ }).waitFor();
    await keepShot(ada, 'removal-member');
    await ada.press('Remove from this pool');
    await ada.page.getByRole('checkbox', { name: /^Also delete their messages/ }).check();
    await ada.page.getByRole('checkbox', { name: /^Also in .*Committee/ }).check();
    await keepShot(ada, 'removal-also-in');
    await ada.press('Remove');
    await expect(ada.page.getByRole('dialog').getByText('Done.')).toHaveCount(2);
    await keepShot(ada, 'removal-outcomes');
    await ada.press('OK');
    await ada
      .list('Messages')
      .getByText(/deleted a message of .?Ben/)
      .waitFor();
    await expect(
      ben.page.getByLabel('Pools', { exact: true }).getByText(/removed you from/),
    ).toHaveCount(2);
  });
}

async function writeWhileOwnerIsAway(test: ClusterTest, hasMailbox: boolean) {
  const [ada, ben, cam] = [
    await test.person('ada'),
    await test.person('ben'),
    await test.person('cam'),
  ];
  const traffic = await recordTraffic([cam]);
  const mark = ben.list('Messages').getByText(/^Not everybody may have/);
  const pool = await test.step('three people are in a pool', async () => {
    await ada.createAccount(await test.cluster.firstAdminLink());
    await ada.createPool('Hill walkers', { declinesMailbox: !hasMailbox });
    for (const [person, name] of [
      [ben, 'Ben'],
      [cam, 'Cam'],
    ] as const) {
      await person.joinAsNewcomer(await ada.invite());
      await person.rename(name);
      await person.say(`Hello from ${name}`);
      await ada.reads(`Hello from ${name}`);
    }
    return ada.page.url();
  });
  await test.step('Cam writes while the owner is away, and Ben reads it', async () => {
    await ada.open(AWAY);
    await cam.say(TEXT);
    await ben.reads(TEXT);
    if (hasMailbox) await traffic.isQuiet(cam);
    await cam.open(AWAY);
    await ben.open(AWAY);
  });
  return { ada, ben, cam, pool, mark };
}
