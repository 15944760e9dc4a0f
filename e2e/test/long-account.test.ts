// Three real nodes, and the real engine of a person who has signed in 300 times.

import { join } from 'node:path';
import type { Platform } from '@rockpool/client-core';
import { type Bytes, fromBase64url } from '@rockpool/protocol';
import { createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import { shortDirectory } from '../../clients/desktop/test/kit/short-directory.ts';
import { stopForGood, TestPerson } from '../../clients/desktop/test/kit/test-person.ts';
import { TestNode } from '../../clients/desktop/testing/index.ts';
import { TestClient } from '../../server/test/kit/test-client.ts';

const ROUNDS = 10;
/** An account has at most 32 devices at a time. */
const SIGN_INS_PER_ROUND = 30;

t.test('[DIR-34] after 300 sign-ins a person joins a pool and starts a chat', async (t) => {
  const dir = shortDirectory(t);
  const nodes = await TestNode.startThree(join(dir, 'nodes'));
  const people: TestPerson[] = [];
  t.teardown(() => stopForGood(people).then(nodes.stop));
  const { origin } = nodes;
  const ada = await TestPerson.create(join(dir, 'ada'), origin, await nodes.adminFragment());
  people.push(ada);
  await ada.rockpool.createPool('Choir');

  const account = createTestPerson({ origin, rpId: 'localhost' });
  const open = () => TestClient.open(nodes.firstPort, origin);
  const token = fromBase64url((await nodes.adminFragment()).slice('admin='.length))!;
  const first = await open();
  t.match(await first.register(account, { token }), { type: 'ok' });
  await first.close();
  // Each round has another device, because one may send only 120 statements a minute.
  let sender = account.device;
  for (let round = 0; round < ROUNDS; round++) {
    const socket = await open();
    t.match(await socket.auth(account, sender), { type: 'ok' });
    const append = async (envelope: Bytes) => {
      const answer = await socket.statement('user', account.ref, envelope);
      if (answer.type !== 'ok') throw new Error(JSON.stringify(answer));
      account.append(envelope);
    };
    const former = account.state.devices.filter(
      (it) => !it.ended && it.addedSeq < account.state.seq,
    );
    if (round > 0) await append(account.change({ devices: former.map(({ id }) => id) }));
    for (let count = 0; count < SIGN_INS_PER_ROUND; count++) {
      const { envelope, device } = account.deviceAdd();
      await append(envelope);
      sender = device;
    }
    await socket.close();
  }

  const { credential, assert } = account.passkey;
  const withPasskey = ({ passkeys }: Platform) => {
    passkeys.authenticate = async ({ challenge }) => {
      return { credential: credential.id, userHandle: account.handle, ...assert(challenge) };
    };
  };
  const invite = await ada.invite();
  const ben = await TestPerson.create(join(dir, 'ben'), origin, invite, withPasskey, (it) =>
    it.signIn(),
  );
  people.push(ben);
  await ben.until('he sees Ada', ({ pools }) => pools[0]?.members.length === 2);
  await ada.until('she sees Ben', ({ pools }) => pools[0]?.members.length === 2);
  const [choir, idOf] = [ben.poolId, (it: TestPerson) => it.rockpool.view().me?.userId ?? ''];
  const chat = await ben.rockpool.startChat(choir, idOf(ada));
  if (!chat.ok) throw new Error(chat.error.code);
  t.match(await ben.rockpool.sendText(chat.value.poolId, 'Just us'), { ok: true });
  await ada.until('she has his invite', ({ pools }) =>
    pools.some((it) => it.chat !== undefined || it.chatRequests?.length === 1),
  );
  t.match(await ada.rockpool.startChat(choir, idOf(ben)), { ok: true });
  await ben.until('both are in the chat', ({ pools }) =>
    pools.some(({ chat, members }) => chat !== undefined && members.length === 2),
  );
});
