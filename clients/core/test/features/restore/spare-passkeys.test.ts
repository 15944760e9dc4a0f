// Each passkey that is made restores, or the view says that it does not.

import { USER_PASSKEYS_MAX } from '@rockpool/protocol';
import t from 'tap';
import { DAY_MS } from '../../../testing/apart.ts';
import { addPaperKey, addSpare, Club } from '../../../testing/losses/club.ts';
import { textsOf } from '../../../testing/own-devices.ts';
import type { TestClient } from '../../../testing/test-client.ts';

/** Ben has written a message and a note. */
async function withThings(isRestorable = true) {
  const club = new Club();
  const ben = club.device();
  await club.found({ Ada: club.device(), Ben: ben }, { isRestorable });
  await club.visit(ben, async (client) => {
    await client.sendText('Minutes');
    await client.succeeds(client.rockpool.sendText(client.ownPool.id, 'Buy rope'));
  });
  const { authenticator } = ben;
  const onEmptyPhone = () => club.visit(club.device(authenticator), thingsOf);
  return { club, ben, authenticator, onEmptyPhone };
}
const thingsOf = ({ texts, ownPool }: TestClient) => [...texts, ...textsOf(ownPool)];
const restoreOf = ({ view }: TestClient) => view.me?.restore;
const ALL = ['Minutes', 'Buy rope'];

for (const givesSecrets of ['always', 'whenSigning'] as const) {
  t.test(`[PER-13] a spare passkey that gives its secret ${givesSecrets} restores`, async (t) => {
    const { club, ben, authenticator, onEmptyPhone } = await withThings();
    authenticator.givesSecrets = givesSecrets;
    await club.visit(ben, (it) => addSpare(it, authenticator));
    authenticator.passkeys.shift();
    t.same(await onEmptyPhone(), ALL);
  });
}

t.test('[PER-13] the opener outlasts a page that stops before the passkey is added', async (t) => {
  const { club, ben, authenticator, onEmptyPhone } = await withThings();
  authenticator.choosesAnotherPlace = true;
  const spare = await club.visit(ben, (it) => it.succeeds(it.rockpool.createPasskey()));
  t.match(await club.visit(ben, restoreOf), { openingPasskeys: 1, state: 'saved' });
  await club.visit(ben, (it) => it.succeeds(it.rockpool.addPasskey(spare)));
  authenticator.passkeys.shift();
  t.same(await onEmptyPhone(), ALL);
});

t.test('[PER-13] nothing is called saved before the server has the new opener', async (t) => {
  const { club, ben, authenticator } = await withThings();
  await club.visit(ben, async (client) => {
    club.mailbox.backup.state = 'down';
    await addSpare(client, authenticator);
    for (const ms of [0, 100, 10_000]) {
      await club.world.time.pass(ms);
      t.not(restoreOf(client)?.state, 'saved');
    }
  });
  club.mailbox.backup.state = 'up';
  t.match(await club.visit(ben, restoreOf), { openingPasskeys: 2, state: 'saved' });
});

t.test(
  'after a cancelled second prompt the view names the passkey, which is asked next',
  async (t) => {
    const { club, ben, authenticator, onEmptyPhone } = await withThings();
    const spare = await club.visit(ben, (it) => addSpare(it, authenticator, 'cancelled'));
    await club.visit(ben, async (client) => {
      t.same(
        [restoreOf(client)?.withoutOpener, restoreOf(client)?.withoutSecret],
        [[spare], undefined],
      );
      await client.succeeds(client.rockpool.setRestorable(true));
      t.match(restoreOf(client), { withoutOpener: undefined, state: 'saved' });
    });
    authenticator.passkeys.shift();
    t.same(await onEmptyPhone(), ALL);
  },
);

t.test('[PER-13] a passkey without PRF is named, and not asked again for a month', async (t) => {
  const { club, ben, authenticator } = await withThings();
  const spare = await club.visit(ben, (it) => addSpare(it, authenticator, 'noSecret'));
  const said = await club.visit(ben, restoreOf);
  t.same([said?.withoutOpener, said?.withoutSecret], [[spare], [spare]]);
  club.world.time.jump(31 * DAY_MS);
  const later = await club.visit(ben, restoreOf);
  t.same([later?.withoutOpener, later?.withoutSecret], [[spare], undefined]);
});

t.test('[PER-13] the passkey that is made with the paper key restores', async (t) => {
  const { club, ben, authenticator, onEmptyPhone } = await withThings();
  const paper = await club.visit(ben, addPaperKey);
  authenticator.passkeys.shift();
  const client = club.device(authenticator).open();
  await client.succeeds(client.rockpool.recoverAccount(paper, true));
  await club.world.time.pass(3_000);
  await client.stop();
  t.same(await onEmptyPhone(), ALL);
});

t.test('an account that saves nothing is asked for no opener', async (t) => {
  const { club, ben, authenticator } = await withThings(false);
  await club.visit(ben, (it) => addSpare(it, authenticator));
  t.equal(authenticator.prompts, 3, 'for the account, for the spare, and to confirm it');
});

t.test('with all places for passkeys taken, the paper key signs in without one', async (t) => {
  const { club, ben, authenticator } = await withThings();
  const paper = await club.visit(ben, async (client) => {
    for (let count = 1; count < USER_PASSKEYS_MAX; count++) await addSpare(client, authenticator);
    return addPaperKey(client);
  });
  const { prompts } = authenticator;
  const client = club.device(authenticator).open();
  t.equal(await client.failureOf(client.rockpool.recoverAccount(paper, true)), 'PASSKEY_LIMIT');
  t.equal(authenticator.prompts, prompts, 'no passkey is made in vain');
  await client.succeeds(client.rockpool.recoverAccount(paper, false));
  await client.stop();
});
