import { createTestKey, createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import { RATE_LIMITS } from '../../src/limits/rate-limits.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

const NAMES = ['1', '2', '3'];
const TRIES_PER_SOCKET = 120;

const cluster = await TestCluster.start(3);
t.teardown(() => cluster.discard());
const anna = createTestPerson({ origin: ORIGIN, rpId: 'localhost' });
const paper = createTestKey();
const home = await cluster.client('1');
await home.register(anna, { token: await cluster.firstAdminToken('1') });
await home.auth(anna);

async function setPaperKey(key: typeof paper): Promise<void> {
  const change = anna.change({ paper: key });
  const answer = await home.statement('user', anna.ref, change);
  if (answer.type !== 'ok') throw new Error(JSON.stringify(answer));
  anna.append(change);
}

const newSocket = (name: string) => cluster.client(name);

t.test('the paper key brings a new device into its account, at every node', async (t) => {
  await setPaperKey(paper);
  for (const name of NAMES) {
    const client = await newSocket(name);
    const shown = await client.recover(paper);
    t.match(shown, { type: 'chain', links: { length: anna.links.length } });
    const { envelope, device } = anna.deviceAdd({ by: paper });
    t.match(await client.statement('user', anna.ref, envelope), { type: 'ok' });
    anna.append(envelope);
    t.match(await client.auth(anna, device), { type: 'ok' });
    await client.close();
  }
});

t.test('a replaced paper key is void at every node', async (t) => {
  await setPaperKey(createTestKey());
  for (const name of NAMES) {
    const client = await newSocket(name);
    t.match(await client.recover(paper), { code: 'AUTH_PAPER_KEY' });
    await client.close();
  }
});

t.test('[GW-10] who guesses paper keys has to wait', async (t) => {
  const codes = new Set<string>();
  for (let tries = 0; tries <= RATE_LIMITS.ceremonies.points; tries += TRIES_PER_SOCKET) {
    const client = await newSocket('2');
    for (let at = 0; at < TRIES_PER_SOCKET; at++) {
      const answer = await client.recover(createTestKey());
      codes.add(answer.type === 'error' ? answer.code : answer.type);
    }
    await client.close();
  }
  t.same([...codes], ['AUTH_PAPER_KEY', 'LIMIT_RATE']);
});
