import { createTestPerson, type TestPasskey } from '@rockpool/protocol/testing';
import t from 'tap';
import { readConfig } from '../../src/index.ts';
import { enrolmentOf } from '../kit/envelope-parts.ts';
import { runWith } from '../kit/run-command.ts';
import { TestCluster } from '../kit/test-cluster.ts';

const [OLD, NEW, FOREIGN] = ['https://old.example', 'https://new.example', 'https://other.example'];
const MOVED = { ROCKPOOL_PUBLIC_ORIGIN: NEW, ROCKPOOL_FORMER_HOSTS: 'old.example' };
const cluster = await TestCluster.start(1, MOVED);
t.teardown(() => cluster.discard());

const clientAt = (origin: string) => cluster.client('1', origin);

async function registerAt(origin: string) {
  const person = createTestPerson({ origin, rpId: 'old.example' });
  const client = await clientAt(origin);
  await client.register(person, { token: await cluster.firstAdminToken('1') });
  await client.auth(person);
  return { person, client };
}

t.test(
  '[CFG-3] a former host name is served, keeps the passkeys and names the new one',
  async (t) => {
    const related = await fetch(`http://127.0.0.1:${cluster.port('1')}/.well-known/webauthn`);
    t.same(await related.json(), { origins: [NEW, OLD] });
    const { clusterId } = (await cluster.running.get('1')!.status()).cluster;
    t.equal(related.headers.get('rockpool-cluster'), clusterId);
    t.match((await clientAt(OLD)).hello, { rpId: 'old.example', moved: NEW });
    t.equal((await clientAt(NEW)).hello.moved, undefined);
  },
);

t.test('a passkey of either name signs in at the other one', async (t) => {
  for (const [madeAt, origin] of [
    [OLD, NEW],
    [NEW, OLD],
  ] as const) {
    const { person } = await registerAt(madeAt);
    const { envelope, device } = person.deviceAdd({ origin });
    const client = await clientAt(origin);
    const enrol = { type: 'enrol', ...enrolmentOf(envelope), handle: person.handle } as const;
    t.match(await client.request(enrol), { type: 'chain' });
    t.match(await client.statement('user', person.ref, envelope), { type: 'ok' });
    t.match(await (await clientAt(origin)).auth(person, device), { type: 'ok' });
  }
});

t.test('a node refuses what a passkey signed on a page of another site', async (t) => {
  const { person, client } = await registerAt(OLD);
  const { envelope } = person.deviceAdd({ origin: FOREIGN });
  const enrol = { type: 'enrol', ...enrolmentOf(envelope), handle: person.handle } as const;
  t.match(await (await clientAt(NEW)).request(enrol), { code: 'AUTH_PASSKEY' });
  t.match(await client.statement('user', person.ref, envelope), { code: 'AUTH_PASSKEY' });
  const lost = { chain: 'user', ref: person.ref, links: [{ envelope, time: Date.now() }] } as const;
  t.match(await client.request({ type: 'offer', ...lost, evidence: [] }), { code: 'AUTH_PASSKEY' });

  const changeAt = (origin: string) => {
    const assert: TestPasskey['assert'] = (hash) =>
      person.passkey.assert(hash, { client: { origin } });
    const add = createTestPerson({ origin: NEW, rpId: 'old.example' }).passkey.credential;
    return client.statement(
      'user',
      person.ref,
      person.change({ add }, { ...person.passkey, assert }),
    );
  };
  t.match(await changeAt(FOREIGN), { code: 'AUTH_PASSKEY' });
  t.match(await changeAt(NEW), { type: 'ok' });
});

t.test('former host names are read as typed, and a move that cannot work is refused', async (t) => {
  const read = (ROCKPOOL_HOST: string, ROCKPOOL_FORMER_HOSTS: string) =>
    readConfig({ ROCKPOOL_HOST, ROCKPOOL_FORMER_HOSTS }, {});
  t.match(read('new.example', ' Old.Example. , other.example,'), {
    config: { rpId: 'old.example', origins: [NEW, OLD, FOREIGN] },
  });
  t.match(
    read('old.example', 'old.example,new.example'),
    { config: { origins: [OLD, NEW] } },
    'back again',
  );
  t.match(read('new.example', OLD), { problems: [/leave out https:/] });
  t.match(read('pool.old.example', 'old.example'), { problems: [/does not end in old.example/] });
});

t.test('settings under which no passkey would work are refused before a start', async (t) => {
  await registerAt(OLD);
  for (const command of [['init'], ['join', '', '--once', '--peer-address', '127.0.0.1:1']]) {
    const start = (ROCKPOOL_HOST: string, ROCKPOOL_FORMER_HOSTS = '') => {
      const env = { ROCKPOOL_HOST, ROCKPOOL_FORMER_HOSTS, ROCKPOOL_DATA: cluster.dataDir('1') };
      return runWith({ env }, ...command);
    };
    const refused = { code: 1, errors: /Name old\.example first .*CLI_HOST_CHANGED/ };
    t.match(await start('new.example'), refused);
    t.match(await start('third.example', 'new.example,old.example'), refused);
    t.match(await start('third.example', 'old.example,new.example'), { code: 0 });
    t.match(await start('old.example'), { code: 0 });
  }
});
