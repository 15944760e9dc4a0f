// What a newcomer and the maker of a pool see before the names have arrived.

import { decodeInviteLink, encodeInviteLink } from '@rockpool/protocol';
import t from 'tap';
import { arrivalView, readArrival } from '../../src/identity/arrival.ts';
import { restart, storedText } from '../../testing/conversation.ts';
import { type TestClient, TestWorld } from '../../testing/test-client.ts';

async function ownerOfPool(name?: string) {
  const world = new TestWorld();
  const place = world.device();
  const ada = place.open(world.adminFragment);
  await ada.succeeds(ada.rockpool.createAccount(name));
  const shownNames = new Set<string>();
  ada.rockpool.subscribe(() => ada.view.pools.map((pool) => shownNames.add(pool.name)));
  await ada.succeeds(ada.rockpool.createPool('Hill walkers'));
  return { world, place, ada, shownNames };
}

async function namedInvite(owner: TestClient) {
  const { namedLink = '' } = await owner.succeeds(owner.rockpool.invite(owner.pool.id));
  const fragment = new URL(namedLink).hash.slice(1);
  const link = decodeInviteLink(fragment);
  if (!link.ok) throw new Error(link.code);
  return { fragment, link: link.value };
}

t.test('an account begins with its name, and a new pool never has a generated one', async (t) => {
  const { ada, shownNames } = await ownerOfPool(' Ada ');
  t.equal(ada.view.me?.name, 'Ada');
  t.same([...shownNames], ['Hill walkers']);
  t.same(
    ada.pool.entries.filter(({ kind }) => kind === 'renamed'),
    [],
  );
});

t.test('a name that is too long is refused before an account is made', async (t) => {
  const world = new TestWorld();
  const ada = world.device().open(world.adminFragment);
  t.equal(await ada.failureOf(ada.rockpool.createAccount('a'.repeat(65))), 'NAME_TOO_LONG');
  t.equal(ada.view.me, undefined);
});

t.test(
  '[WS-6] a link has only names that were chosen for this pool, and the longest ones fit',
  async (t) => {
    const { ada } = await ownerOfPool();
    t.equal((await namedInvite(ada)).link.by, undefined);
    const [name, by] = ['p'.repeat(96), 'a'.repeat(64)];
    await ada.succeeds(ada.rockpool.renamePool(ada.pool.id, name));
    await ada.succeeds(ada.rockpool.renameMe(by, 0));
    t.has((await namedInvite(ada)).link, { v: 2, name, by });
    await ada.succeeds(ada.rockpool.setAlias(ada.pool.id, 'x'.repeat(65)));
    t.equal((await namedInvite(ada)).link.by, undefined);
  },
);

t.test(
  '[WS-9] the names in a link stand in until the real ones arrive, also after a restart',
  async (t) => {
    const { world, place, ada } = await ownerOfPool('Ada');
    const { link } = await namedInvite(ada);
    await ada.stop();
    const changed = encodeInviteLink({ ...link, name: ' Forged  name' });
    const names = { pool: 'Forged name', by: 'Ada' };
    t.has(arrivalView(readArrival(changed)), { names });
    const placeB = world.device();
    const first = placeB.open(changed);
    await first.succeeds(first.rockpool.createAccount('Ben'));
    const ben = await restart(first, placeB);
    t.has(ben.pool, { hasInventedName: true, invitedAs: names });
    t.same(
      ben.pool.members.filter((it) => it.isNameUnknown).map((it) => it.role),
      ['owner'],
    );

    const back = place.open();
    await ben.until('the name has come', () => ben.pool.name === 'Hill walkers');
    await world.time.pass(1_000);
    t.equal(ben.pool.invitedAs, undefined);
    t.same(
      ben.pool.members.filter((it) => it.isNameUnknown),
      [],
    );
    t.same(back.pool.members.map(({ name }) => name).sort(), ['Ada', 'Ben']);
    t.notMatch(await storedText(placeB.store), 'Forged');
  },
);

t.test('a new device never seems to have no pools while it fetches them', async (t) => {
  const { world, place, ada } = await ownerOfPool('Ada');
  await ada.stop();
  const phone = world.device(place.authenticator).open();
  let seemedEmpty = false;
  phone.rockpool.subscribe(() => {
    const { me, pools } = phone.view;
    seemedEmpty ||= me !== undefined && pools.length === 0 && !me.isReadingPools;
  });
  await phone.succeeds(phone.rockpool.signIn());
  await phone.until(
    'it has read them',
    () => phone.view.pools.length === 1 && !phone.view.me?.isReadingPools,
  );
  t.notOk(seemedEmpty);
});
