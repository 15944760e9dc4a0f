// What an empty device gets while nobody else is online.

import t from 'tap';
import { DAY_MS, visit } from '../../../testing/apart.ts';
import { act, say, storedText, userOf } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import { addPaperKey, Club } from '../../../testing/losses/club.ts';
import { borrowedComputer, textsOf } from '../../../testing/own-devices.ts';
import { fileOf, type TestClient } from '../../../testing/test-client.ts';

async function adaAndBen(
  isRestorable = true,
  givesSecrets: 'always' | 'whenSigning' | 'never' = 'always',
) {
  const club = new Club();
  const [ada, ben] = [club.device(), club.device()];
  ben.authenticator.givesSecrets = givesSecrets;
  await club.found({ Ada: ada, Ben: ben }, { isRestorable });
  const benId = await club.visit(ben, userOf);
  return { club, time: club.world.time, ada, ben, benId, phone: club.device(ben.authenticator) };
}
const draft = (text: string) => (client: TestClient) =>
  act(client, (it, pool) => it.shareDraft(pool, text));
const draftOf = ({ pool }: TestClient) => pool.draft;

t.test(
  '[PER-3] [PER-7] [PER-9] [PER-10] one prompt brings back names, notes, settings and waiting mail',
  async (t) => {
    const { club, time, ada, ben, benId, phone } = await adaAndBen();
    await club.visit(ben, async (client) => {
      await client.succeeds(client.rockpool.sendText(client.ownPool.id, 'Buy rope'));
      await act(client, (it, pool) => it.setNotifyLevel(pool, 'mentions'));
      await draft('Half a')(client);
    });
    time.jump(120 * DAY_MS);
    await club.visit(ada, async (client) => {
      await say(client, 'We sail again');
      await say(client, 'Only for you', { whisperTo: benId });
    });
    await club.visit(phone, ({ view, pool, ownPool, texts }) => {
      t.same(
        [view.me?.name, pool.name, pool.members.map((it) => it.name).sort()],
        ['Ben', 'Harbour', ['Ada', 'Ben']],
      );
      t.same([texts, textsOf(ownPool)], [['We sail again', 'Only for you'], ['Buy rope']]);
      t.match(pool, { draft: 'Half a', notifyLevel: 'mentions' });
      t.match(view.me?.restore, { isOn: true, state: 'saved', openingPasskeys: 1 });
    });
    t.equal(ben.authenticator.prompts, 2, 'one for the account, and one for the sign-in');
  },
);

t.test(
  '[PER-10] read marks, drafts, blocks and files reach a device that is never on at the same time',
  async (t) => {
    const { club, ada, ben, phone } = await adaAndBen();
    t.equal(
      await club.visit(phone, ({ view }) => view.me?.firstSync),
      undefined,
      'it waits for no device',
    );
    const adaId = await club.visit(ada, async (client) => {
      await say(client, 'Read me');
      await club.visit(ben, async () => {
        await client.succeeds(
          client.rockpool.offerFile(client.pool.id, fileOf('map', Buffer.from('north'))),
        );
      });
      return userOf(client);
    });
    t.same(await club.visit(phone, ({ pool, files }) => [pool.unread, files[0]?.transfer.state]), [
      2,
      'complete',
    ]);
    await club.visit(ben, async (client) => {
      client.rockpool.markShown(client.pool.id, 'all');
      await draft('On the laptop')(client);
    });
    await club.visit(phone, async (client) => {
      t.match(client.pool, {
        unread: 0,
        draft: 'On the laptop',
      });
      await act(client, (it, pool) => it.ignore(pool, adaId, 'blocked'));
      await draft('')(client);
    });
    await club.visit(ben, ({ pool }) => {
      t.same([pool.draft, pool.ignored[adaId]?.how], [undefined, 'blocked']);
    });
  },
);

t.test(
  '[PER-6] an existing account saves nothing until one prompt, and nothing after turning it off',
  async (t) => {
    // The servers must have no pool's backup beside what the account turns on.
    withoutDefaults(t);
    const { club, ada, ben, phone } = await adaAndBen(false);
    const { backup } = club.mailbox;
    await club.visit(ada, (client) => say(client, 'Earlier'));
    await club.visit(ben, draft('Mine'));
    t.same(backup.disk.items, []);
    await visit(ben, (it) => it.succeeds(it.rockpool.setRestorable(true)));
    t.equal(ben.authenticator.prompts, 2);
    t.same(await club.visit(phone, (it) => [it.texts, it.pool.draft]), [['Earlier'], 'Mine']);
    await club.visit(phone, (it) => it.succeeds(it.rockpool.setRestorable(false)));
    await club.visit(ben, draft('Later'));
    club.world.time.jump(8 * DAY_MS);
    t.same(backup.disk.items, []);
  },
);

t.test(
  '[PER-5] a passkey that gives its secret only when it signs needs one more prompt',
  async (t) => {
    const { club, ben, phone } = await adaAndBen(true, 'whenSigning');
    await club.visit(ben, async (client) => {
      t.equal(client.view.me?.restore?.openingPasskeys, 0);
      await client.succeeds(client.rockpool.setRestorable(true));
      await draft('Mine')(client);
    });
    t.equal(await club.visit(phone, draftOf), 'Mine');
  },
);

t.test(
  '[PER-3] without PRF the paper key opens it, also after the lost phone is removed',
  async (t) => {
    const { club, time, ada, ben, benId, phone } = await adaAndBen(true, 'never');
    const { paper, lost } = await club.visit(ben, async (client) => {
      t.equal(await client.failureOf(client.rockpool.setRestorable(true)), 'RESTORE_NO_SECRET');
      await draft('Mine')(client);
      return { paper: await addPaperKey(client), lost: client.view.me?.deviceId ?? '' };
    });
    await club.visit(ada, (client) => say(client, 'Psst', { whisperTo: benId }));
    await club.visit(phone, async (client) => {
      const { rockpool } = client;
      t.same([client.view.me?.restore?.isLocked, client.texts], [true, []]);
      await client.succeeds(rockpool.shutOutDevice(lost));
      await time.pass(3_000);
      const other = await client.succeeds(rockpool.createPaperKey());
      t.equal(await client.failureOf(rockpool.restoreWithPaperKey(other)), 'RESTORE_LOCKED');
      await client.succeeds(rockpool.restoreWithPaperKey(paper));
      await time.pass(3_000);
      t.same([client.texts, client.pool.draft], [['Psst'], 'Mine']);
    });
    t.equal(await club.visit(club.device(), draftOf, paper), 'Mine', 'and signs in by itself');
  },
);

t.test('[PER-4] pairing opens it, though the devices cannot connect', async (t) => {
  const { club, time, ben } = await adaAndBen(true, 'never');
  club.world.peers.isBlocked = true;
  await club.visit(ben, draft('Mine'));
  const [old, added] = [ben.open(), club.device().open()];
  await time.pass(1_000);
  const linked = added.rockpool.linkThisDevice();
  await time.pass(1_000);
  const { linking } = added.view;
  const adding = old.rockpool.addDevice(linking && 'code' in linking ? linking.code : '');
  await time.pass(2_000);
  for (const { rockpool } of [old, added]) rockpool.answerDigits(true);
  await old.succeeds(adding);
  await added.succeeds(linked);
  await time.pass(2_000);
  await old.stop();
  await time.pass(15_000);
  t.same([added.view.me?.name, added.pool.draft], ['Ben', 'Mine']);
  await added.stop();
});

t.test(
  "[PER-5] a passkey's secret is stored nowhere, and a borrowed computer does not ask for it",
  async (t) => {
    const { club, ben, phone } = await adaAndBen();
    await club.visit(phone);
    const { secrets } = ben.authenticator;
    const sent = Buffer.concat(club.mailbox.backup.requests.map(({ body }) => body)).toString(
      'latin1',
    );
    const all = sent + (await storedText(ben.store)) + (await storedText(phone.store));
    t.same(
      secrets.map((it) => all.includes(Buffer.from(it).toString('latin1'))),
      [false, false],
    );
    await (await borrowedComputer(ben)).stop();
    t.equal(secrets.length, 2);
  },
);

t.test(
  '[PER-4] a backup that is down holds up no mail, and an emptied one is filled again',
  async (t) => {
    const { club, time, ada, ben, phone } = await adaAndBen();
    const { backup } = club.mailbox;
    time.jump(31 * DAY_MS);
    backup.state = 'silent';
    await club.visit(ada, (client) => say(client, 'Still here'));
    backup.state = 'down';
    await club.visit(ben, async (client) => {
      await draft('Mine')(client);
      t.same([client.texts, client.view.me?.restore?.state], [['Still here'], 'failed']);
    });
    backup.state = 'up';
    backup.restore();
    await club.visit(ben);
    t.same(await club.visit(phone, (it) => [it.texts, it.pool.draft]), [['Still here'], 'Mine']);
  },
);

t.test('[PER-3] a start without news reads and writes nothing', async (t) => {
  const { club, ben } = await adaAndBen();
  await club.visit(ben, draft('Mine'));
  await club.visit(ben);
  const { requests } = club.mailbox.backup;
  requests.length = 0;
  await club.visit(ben, () => club.world.time.pass(60_000));
  const personal = requests.filter(({ body }) =>
    /person|values/.test(Buffer.from(body).toString('latin1')),
  );
  t.same(
    personal.map(({ name }) => name),
    ['look'],
  );
});

t.test(
  '[PER-11] mail waits for an expired device, whose person has no key of their own',
  async (t) => {
    const { club, time, ada, ben, benId } = await adaAndBen(false);
    await club.visit(ben, (client) => say(client, 'See you in spring'));
    await club.visit(ada);
    time.jump(120 * DAY_MS);
    await (await borrowedComputer(ben)).stop();
    await club.visit(ada, async (client) => {
      await say(client, 'Spring');
      await say(client, 'Psst', { whisperTo: benId });
      await client.succeeds(
        client.rockpool.offerFile(client.pool.id, fileOf('map', Buffer.from('north'))),
      );
    });
    await club.visit(ben, ({ texts, files }) => {
      t.same(
        [texts, files[0]?.transfer.state],
        [['See you in spring', 'Spring', 'Psst'], 'complete'],
      );
    });
  },
);

t.test('a closed account leaves nothing in the backup', async (t) => {
  const { club, time, ben, benId } = await adaAndBen();
  club.mailbox.roundTripMs = 100;
  await club.visit(ben, async (client) => {
    await client.succeeds(client.rockpool.closeAccount());
    await client.stop();
  });
  time.jump(8 * DAY_MS);
  t.equal(club.mailbox.backup.disk.items.filter(({ pool }) => pool === benId).length, 0);
});

t.test('an empty device reads the mail of all its pools before it writes to any', async (t) => {
  const { club, time, ben } = await adaAndBen();
  await club.visit(club.device(ben.authenticator));
  await club.visit(ben, async (client) => {
    for (let count = 0; count < 20; count++) {
      const { poolId } = await client.createPool(`Pool ${count}`);
      await client.succeeds(client.rockpool.setBackup(poolId, true));
      await client.succeeds(client.rockpool.sendText(poolId, 'Hello'));
    }
  });
  club.world.cluster.roundTripMs = 100;
  club.mailbox.roundTripMs = 100;
  club.mailbox.requests.length = 0;
  const phone = club.device(ben.authenticator).open();
  const asked = t.capture(phone.engine.session, 'request', phone.engine.session.request);
  await phone.succeeds(phone.rockpool.signIn());
  await time.until('all have it', () => phone.view.pools.flatMap(textsOf).length === 20);
  t.same(club.mailbox.requests.filter(({ name }) => name === 'put').length, 0);
  await time.pass(30_000);
  const counts = Object.groupBy(asked.args(), ([{ type }]) => type);
  t.ok(
    (counts.tickets?.length ?? 0) <= 4 && (counts.fetch?.length ?? 0) < 20,
    'pools share tickets and chains',
  );
  await phone.stop();
});

t.test('an empty device says that it is fetching until the names are there', async (t) => {
  const { club, time, phone } = await adaAndBen();
  club.mailbox.roundTripMs = 500;
  const client = phone.open();
  await client.succeeds(client.rockpool.signIn());
  await time.until('it fetches', () => client.view.me?.restore?.isFetching === true);
  await time.until('that is over', () => !client.view.me?.restore?.isFetching);
  t.same([client.pool.name, client.view.me?.firstSync], ['Harbour', undefined]);
  await client.stop();
});

t.test(
  '[BKP-12] a file from just before the backup, and one sent without a network, come back',
  async (t) => {
    const { club, time, ada, ben, phone } = await adaAndBen();
    const offer = (name: string) => (it: TestClient) =>
      it.succeeds(it.rockpool.offerFile(it.pool.id, fileOf(name, Buffer.from(name))));
    await club.visit(ben, offer('photo'));
    await club.visit(ada, async (client) => {
      await act(client, (it, pool) => it.setBackup(pool, true));
      club.mailbox.state = 'silent';
      await offer('voice')(client);
    });
    club.mailbox.state = 'up';
    await visit(ada);
    time.jump(120 * DAY_MS);
    await club.visit(phone, async (client) => {
      for (const { id } of client.files) await act(client, (it, pool) => it.fetchFile(pool, id));
      t.same(
        client.files.map(({ transfer }) => transfer.state),
        ['complete', 'complete'],
      );
    });
  },
);

t.test('an open device notices that the mailbox was updated', async (t) => {
  const { club, time, ben } = await adaAndBen(false);
  club.mailbox.backup.state = 'none';
  await club.visit(ben, async (client) => {
    club.mailbox.state = 'down';
    await time.pass(26_000);
    club.mailbox.state = 'up';
    club.mailbox.backup.state = 'up';
    await time.pass(30_000);
    t.equal(await client.failureOf(client.rockpool.setRestorable(true)), 'succeeded');
  });
});
