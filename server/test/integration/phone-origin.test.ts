import { createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import { TestCluster } from '../kit/test-cluster.ts';

const [PUBLIC, PHONE] = ['https://pool.example', 'https://192.168.1.20:8080'];
const settings = { ROCKPOOL_PUBLIC_ORIGIN: PUBLIC, ROCKPOOL_PHONE_ORIGIN: PHONE };
const cluster = await TestCluster.start(1, settings);
t.teardown(() => cluster.discard());

t.test('[CFG-3] pages at the origin for phones open sockets, and others learn of it', async (t) => {
  const person = createTestPerson({ origin: PUBLIC, rpId: 'pool.example' });
  const laptop = await cluster.client('1', PUBLIC);
  await laptop.register(person, { token: await cluster.firstAdminToken('1') });
  t.equal(laptop.hello.phone, PHONE);
  const phone = await cluster.client('1', PHONE);
  t.equal(phone.hello.moved, undefined);
  t.match(await phone.auth(person), { type: 'ok' });
  const related = await fetch(`http://127.0.0.1:${cluster.port('1')}/.well-known/webauthn`);
  t.same(await related.json(), { origins: [PUBLIC] }, 'it may not use passkeys');
});
