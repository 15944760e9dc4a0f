import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { canary } from '../kit/privacy/canary.ts';
import { expect } from '../kit/waiting.ts';

const ROCKPOOL = join(import.meta.dirname, '..', '..', 'bin', 'rockpool.cjs');
const PHONE = { width: 360, height: 740 };
const LAST_WORDS = canary('back');

journey.use({ clusterOptions: { nodes: 3 } });

journey(
  'an operator and an administrator suspend and delete accounts, set limits, and see a node stop',
  tags({ tier: 'ci', features: ['admin'] }),
  ({ onCluster }) => runSteps(onCluster),
);

async function runSteps(test: ClusterTest): Promise<void> {
  const { cluster } = test;
  const accounts = async (...args: readonly string[]) => {
    const command = [ROCKPOOL, 'accounts', ...args, '--data', cluster.dataDirectory];
    return (await promisify(execFile)(process.execPath, command)).stdout;
  };
  const ada = await test.person('ada');
  const ben = await test.person('ben');
  const texts = { suspended: canary('suspended'), back: LAST_WORDS };
  let id = '';

  await test.step('a person finds the id of the account, and the operator finds it in the list', async () => {
    await ada.createAccount(await cluster.firstAdminLink());
    await ada.createPool(canary('Pool'));
    await ben.joinAsNewcomer(await ada.invite(), 'Benedict');
    await Promise.all([ada.isConnectedTo(1), ben.isConnectedTo(1)]);
    await ben.openSetting('Account');
    id = (await ben.page.locator('.account-id code').textContent()) ?? '';
    await ben.page.keyboard.press('Escape');
    assert.match(await accounts(), new RegExp(`^${id}  1 +1 `, 'm'));
  });
  await test.step('a suspended person reads whom to ask, and goes on talking', async () => {
    await accounts('suspend', id);
    await ben.hearsOfServers(/Your account is suspended/);
    await ben.page.getByText(`Ask them why; they know it as ${id}.`).waitFor();
    await ben.say(texts.suspended);
    await ada.reads(texts.suspended);
  });
  await test.step('a resumed person is back without doing anything', async () => {
    await accounts('resume', id);
    await ben.hearsOfServers(/Connected through node/);
    await ben.reload();
    await ben.isConnectedTo(1);
    await ben.say(texts.back);
    await ada.reads(texts.back);
  });
  await test.step('a stranger creates an account once everybody may', async () => {
    await accounts('settings', '--register', 'everybody');
    const cem = await test.person('cem');
    await cem.createAccount(cluster.origin);
    await cem.createPool(canary('Pool'));
  });
  await administer(test, { ada, ben, id, accounts });
  await deleteAccount(test, { ada, ben, id, accounts });
  await watchNodes(test, ada);
}

interface Known {
  readonly ada: Person;
  readonly ben: Person;
  /** Of Ben's account. */
  readonly id: string;
  readonly accounts: (...args: readonly string[]) => Promise<string>;
}

async function administer(test: ClusterTest, { ada, ben, id, accounts }: Known): Promise<void> {
  const { page } = ada;
  await test.step('only the administrator has the page, and finds and suspends an account there', async () => {
    await ben.openSetting();
    await expect(ben.button('Administration')).toHaveCount(0);
    await ben.press('Close');
    await ada.openSetting('Administration');
    await page.getByText('3 accounts', { exact: true }).waitFor();
    await page.getByLabel('Find by id, name or label').fill('Nobody at all');
    await page.getByText('No account has such an id, name or label.').waitFor();
    await page.getByLabel('Find by id, name or label').fill(` ${id.toUpperCase()}`);
    await page.getByText('1 account', { exact: true }).waitFor();
    await ada.list('Accounts').getByText('Benedict').waitFor();
    await ada.press(`Suspend ${id}`);
    await ben.hearsOfServers(/Your account is suspended/);
    await ada.press(`Resume ${id}`);
    await page.getByRole('button', { name: `Suspend ${id}` }).waitFor();
  });
  await test.step('the administrator makes a link for an account, and appoints Ben', async () => {
    await ada.press('Invite a person');
    // The field is in the page a moment before its dialog opens, and Escape would close the dialog below.
    const link = page.getByLabel('Link for a new account').filter({ visible: true });
    await expect(link).toHaveValue(/#admin=/);
    await keepShot(ada, 'accounts-link');
    await page.keyboard.press('Escape');
    await ada.press(`Appoint ${id}`);
    await keepShot(ada, 'accounts-appoint');
    await ada.press('Make an administrator');
    await ada.list('Accounts').getByText('Administrator').waitFor();
    await accounts('demote', id);
    await ada.button(`Appoint ${id}`).waitFor();
  });
  await test.step('the administrator changes a limit, and keeps what the operator set meanwhile', async () => {
    await page.getByLabel('Pools for each account').fill('7');
    await accounts('settings', '--devices', '9');
    await ada.press('Save limits');
    await page.getByText('Saved.').waitFor();
    assert.deepEqual(JSON.parse(await accounts('settings', '--json')), {
      register: 'everybody',
      devices: 9,
      pools: 7,
    });
  });
}

async function deleteAccount(test: ClusterTest, { ada, ben, id, accounts }: Known): Promise<void> {
  const { page } = ada;
  const contact = { name: 'ada@example.org' };
  const notice = 'We keep <b>nothing</b> readable.';
  await test.step('the administrator publishes a contact, labels an account, and finds it by that', async () => {
    await page.setViewportSize(PHONE);
    await page.getByLabel('Contact').fill(contact.name);
    await page.getByLabel('Privacy notice').fill(notice);
    await ada.press('Publish');
    await page.getByText('Published.').waitFor();
    await ada.press(`Label ${id}`);
    await page.getByRole('textbox', { name: 'Label' }).fill('Ben from the choir');
    await ada.press('Save label');
    await ada.button('Save label').waitFor({ state: 'detached' });
    await page.getByLabel('Find by id, name or label').fill('Choir');
    await ada.press(`Show ${id}`);
    await ada.button(`Delete ${id}`).scrollIntoViewIfNeeded();
    await keepShot(ada, 'accounts-label');
  });
  await test.step('a deleted person reads that, and whom to ask', async () => {
    await ada.press(`Delete ${id}`);
    await keepShot(ada, 'accounts-delete');
    await ada.press('Delete for good');
    await page.getByText('No account has such an id, name or label.').waitFor();
    assert.doesNotMatch(await accounts(), new RegExp(id));
    await ben.hearsOfServers(/Your account is deleted/);
    await ben.page.getByRole('link', contact).waitFor();
    await keepShot(ben, 'accounts-deleted');
  });
  await test.step('the owner is told of it, and can hand the pool to nobody', async () => {
    await ada.open(test.cluster.origin);
    await page.getByText(/account was deleted\. You can remove them/).waitFor();
    await keepShot(ada, 'accounts-deleted-note');
    await page.getByRole('button', { name: /^Remove .*…$/ }).click();
    await page.getByRole('dialog').getByText('Account deleted').waitFor();
    await expect(ada.button('Make an owner')).toHaveCount(0);
    await keepShot(ada, 'accounts-deleted-member');
    await ada.press('Close');
    await ada.leavesDialog();
    await ada.press('Members and files');
    await ada.list('Members').getByText('Account deleted').waitFor();
    await keepShot(ada, 'accounts-deleted-list');
    await ada.press('Leave');
    await page.getByText(/accounts of all other members are deleted/).waitFor();
    await keepShot(ada, 'accounts-deleted-leave');
    await ada.press('Cancel');
    await ada.leavesDialog();
  });
  await test.step('a newcomer reads the notice first, and can verify the pool of the deleted person', async () => {
    await page.setViewportSize({ width: 1100, height: 760 });
    await ada.open(test.cluster.origin);
    const [dan, invite] = [await test.person('dan'), await ada.invite()];
    await dan.page.setViewportSize(PHONE);
    await dan.open(invite);
    await dan.page.getByRole('link', contact).waitFor();
    await keepShot(dan, 'accounts-invite');
    const opened = dan.page.context().waitForEvent('page');
    await dan.page.getByRole('link', { name: 'Privacy notice' }).click();
    await (await opened).getByText(notice).waitFor();
    await (await opened).close();
    await dan.submitName();
    await dan.reads(LAST_WORDS);
    await ada.openSetting('Administration');
  });
}

async function watchNodes(test: ClusterTest, ada: Person): Promise<void> {
  const { page } = ada;
  const nodes = page.getByRole('dialog').getByRole('list', { name: 'Nodes' });
  await test.step('the open page shows that its own node has stopped, and so does a report without ids', async () => {
    await nodes.getByText('Ready', { exact: true }).nth(2).waitFor();
    const node = await ada.homeNode();
    const release = await test.cluster.keepDown(node);
    try {
      await page.getByRole('status').getByText(`Node ${node} is away.`).waitFor();
      await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
      await ada.press('Copy a report without secrets');
      await page.getByText('Copied.').waitFor();
    } finally {
      release();
    }
    const report = await page.evaluate(() => navigator.clipboard.readText());
    assert.match(report, new RegExp(`^Node ${node}: Away`, 'm'));
    assert.match(report, /Sockets: [1-9].*Version: \d/);
    // Every id, key and token has at least 16 characters. Settings are named in capitals.
    assert.doesNotMatch(report.replace(/ROCKPOOL_[A-Z_]+/g, ''), /[\w-]{16}/);
  });
}
