import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import t from 'tap';
import { Alerts, ROUNDS_UNTIL_DUE } from '../src/admin/alerts.ts';
import { postAlert } from '../src/alerts/webhook.ts';
import { nameProblems } from '../src/cli/dotenv-names.ts';
import { readConfig } from '../src/config.ts';

const NAMES = ['1', '2', '3'];

function threeNodes() {
  const running = new Map<string, Alerts>();
  const undelivering = new Set<string>();
  const sent: string[] = [];
  let problems: readonly string[] = [];
  const survey = async (own: string) => ({
    overview: {
      time: 0,
      nodes: NAMES.map(
        (name) => ({ name, leads: 0, state: running.has(name) ? 'ready' : 'away' }) as const,
      ),
      findings: [
        ...problems.map((words) => ({ tone: 'bad', words, remedy: 'Act.' }) as const),
        { tone: 'fair', words: 'it could be safer', remedy: '' } as const,
      ],
    },
    others: new Map(
      [...running].filter(([id]) => id !== own).map(([id, { state }]) => [id, { alerts: state }]),
    ),
  });
  const start = (nodeId: string) => {
    const post = async (lines: string) =>
      undelivering.has(nodeId) ? 'refused' : void sent.push(lines);
    running.set(
      nodeId,
      new Alerts({ nodeId, log: { warn: () => {} }, survey: () => survey(nodeId), post }),
    );
  };
  NAMES.forEach(start);
  /** Returns what is sent while these problems last. */
  const during = async (words: readonly string[], rounds = 3 * ROUNDS_UNTIL_DUE) => {
    problems = words;
    for (let round = 0; round < rounds; round++)
      await Promise.all([...running.values()].map((node) => node.round()));
    return sent.splice(0);
  };
  return { running, undelivering, start, during };
}

t.test('[ADM-6] a problem that lasts is sent once, and so is its end', async (t) => {
  const { during } = threeNodes();
  t.same([...(await during(['a blip'], ROUNDS_UNTIL_DUE - 1)), ...(await during([]))], []);
  t.same(await during(['90 MB are free']), ['Problem: 90 MB are free. Act.']);
  t.same([...(await during([], 1)), ...(await during(['80 MB are free']))], []);
  t.same(await during([]), ['Resolved: 90 MB are free.']);
});

t.test(
  '[ADM-6] the others go on where a dead sender has stopped, also without a majority',
  async (t) => {
    const { during, running, start } = threeNodes();
    await during(['no backup']);
    running.delete('1');
    t.same(await during(['no backup', 'node 1 is away']), ['Problem: node 1 is away. Act.']);
    running.delete('2');
    t.same(await during(['no backup', 'nodes 1 and 2 are away']), [
      'Problem: nodes 1 and 2 are away. Act.',
    ]);
    ['1', '2'].forEach(start);
    t.same(await during(['no backup']), [
      'Resolved: node 1 is away.\nResolved: nodes 1 and 2 are away.',
    ]);
  },
);

t.test('[ADM-6] a problem is resolved whose sender has died just after sending it', async (t) => {
  const { during, running } = threeNodes();
  t.same(await during(['no backup'], ROUNDS_UNTIL_DUE), ['Problem: no backup. Act.']);
  running.delete('1');
  t.same(await during([]), ['Resolved: no backup.']);
});

t.test('[ADM-6] the nodes repeat a failed delivery in turn', async (t) => {
  const { during, undelivering } = threeNodes();
  for (const name of NAMES) undelivering.add(name);
  t.same(await during(['no backup']), []);
  undelivering.delete('3');
  t.same(await during(['no backup']), ['Problem: no backup. Act.']);
});

t.test('[ADM-6] a node that was cut off does not send what it saw meanwhile', async (t) => {
  const { during, undelivering, running } = threeNodes();
  for (const name of ['2', '3']) running.delete(name);
  undelivering.add('1');
  await during(['the others are away'], ROUNDS_UNTIL_DUE + 2);
  undelivering.clear();
  t.same([...(await during(['the others are away'], 1)), ...(await during([]))], []);
});

t.test('[ADM-6] the parts of a dead machine come in one message', async (t) => {
  const { during } = threeNodes();
  await during(['no node'], 2);
  t.same(await during(['no node', 'no relay']), [
    'Problem: no node. Act.\nProblem: no relay. Act.',
  ]);
});

t.test('[ADM-6] after a partition, the alerts of both sides are resolved', async (t) => {
  const { during, running } = threeNodes();
  await during([]);
  const all = [...running];
  const side = (...names: string[]) => {
    running.clear();
    for (const [name, node] of all) if (names.includes(name)) running.set(name, node);
  };
  side('2', '3');
  await during(['node 1 is away']);
  side('1');
  await during(['nodes 2 and 3 are away']);
  side(...NAMES);
  t.same((await during([])).join('\n').split('\n').sort(), [
    'Resolved: node 1 is away.',
    'Resolved: nodes 2 and 3 are away.',
  ]);
});

t.test('a problem that spreads to another machine is not resolved', async (t) => {
  const { during } = threeNodes();
  await during(['no relay at A']);
  t.same(await during(['no relay at A and B']), ['Problem: no relay at A and B. Act.']);
});

t.test('many problems come in several messages that Discord takes', async (t) => {
  const sent = await threeNodes().during(
    Array.from({ length: 30 }, (_, at) => `${at}`.padEnd(200, 'x')),
  );
  t.equal(sent.join('\n').split('\n').length, 30);
  t.ok(sent.every(({ length }) => length < 2_000));
});

t.test(
  'the webhook gets a text that chat services show, and a failure does not name it',
  async (t) => {
    const got: unknown[] = [];
    const server = createServer(async (request, response) => {
      got.push({ headers: request.headers, body: await json(request) });
      response.writeHead(got.length === 1 ? 204 : 302, { location: '/' }).end();
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    t.teardown(() => void server.close());
    const alertWebhook = `http://ada:word@127.0.0.1:${(server.address() as AddressInfo).port}/secret`;
    const post = () =>
      postAlert({ alertWebhook, publicOrigin: 'https://pool.example.org' }, 'Hello');
    t.equal(await post(), undefined);
    const text = 'Rockpool at pool.example.org\nHello';
    const headers = { authorization: `Basic ${btoa('ada:word')}`, 'x-message': '{{.text}}' };
    t.has(got, [{ headers, body: { text, content: text } }]);
    t.equal(await post(), 'the webhook answers with status 302');
    server.removeAllListeners('request').on('request', ({ socket }) => socket.destroy());
    t.equal(await post(), 'the webhook cannot be reached (ECONNRESET)');
  },
);

t.test('the setting is also read from the compose file, and a mistake is not quoted', async (t) => {
  const read = (env: object) => readConfig({ ROCKPOOL_HOST: 'pool.example.org', ...env }, {});
  t.same(read({ ROCKPOOL_ALERT_WEBHOOK: 'example.org/secret' }), {
    ok: false,
    problems: ['ROCKPOOL_ALERT_WEBHOOK must be one URL that begins with https:// or http://'],
  });
  const compose = { STARTED_BY: 'rockpool-compose', ALERT_WEBHOOK: 'https://example.org/secret' };
  t.match(read(compose), { config: { alertWebhook: compose.ALERT_WEBHOOK } });
  t.ok(read({ ...compose, ALERT_WEBHOOK: 'wrong' }).ok, 'a mistake in .env stops no node');
  t.same(nameProblems('ROCKPOOL_ALERT_WEBHOOK=x', compose, ''), []);
});
