// What real nodes and their commands say of copies. The test sends the heartbeats of two mailboxes.
import { encodeCbor } from '@rockpool/protocol';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { askingNodes } from '../../src/mailbox/standby/ask-nodes.ts';
import { runWith } from '../kit/run-command.ts';
import { TestCluster } from '../kit/test-cluster.ts';

const SECRET = 's'.repeat(32);
const choice = { term: 3, id: 'here', address: '127.0.0.1:7410' };

t.test('[STBY-7] may-stop and remove wait for the copy, and status shows it', async (t) => {
  const dir = t.testdir({ secret: SECRET });
  const cluster = await TestCluster.start(3, { ROCKPOOL_CLUSTER_SECRET_FILE: `${dir}/secret` });
  const ask = askingNodes([`http://127.0.0.1:${cluster.port('1')}`], SECRET);
  const position = { term: 3, index: 1 };
  const beat = (more: object) =>
    ask(encodeCbor({ ...choice, choice, state: 'well', copiedMs: 1, ...more }), false);
  let [inStep, standby]: [string[], object] = [[], { copy: { position, percent: 40 } }];
  let count = 0;
  const beatBoth = () =>
    Promise.allSettled([
      beat({
        copy: {
          position,
          percent: 0,
          holders: { since: position, count: ++count, ids: ['here', ...inStep] },
        },
      }),
      beat({ id: 'there', address: '192.0.2.1:7410', ...standby }),
    ]);
  const beats = setInterval(beatBoth, 200);
  t.teardown(() => Promise.all([clearInterval(beats), cluster.discard()]));
  const run = (name: string, ...args: string[]) =>
    runWith({ stopped: new Promise(() => {}) }, ...args, '--data', cluster.dataDir(name));
  const says = (words: RegExp) =>
    until(`status says ${words}`, async () => words.test((await run('2', 'status')).out));

  await says(/192.0.2.1:7410 has copied 40 %\nmail and the backups of pools have one copy, at 127/);
  t.match(await run('1', 'may-stop'), { code: 1, errors: /40 % are copied.*CLI_ONLY_COPY/ });
  const interrupted = await runWith({}, 'remove', '3', '--data', cluster.dataDir('1'));
  t.match(interrupted, { code: 1, errors: /CLI_ONLY_COPY/ });
  t.match((await run('1', 'status')).out, /^peer 3/m, 'the node is still a member');

  const stopping = run('1', 'may-stop', '--wait');
  standby = { copy: { position, percent: 70 } };
  await says(/70 %/);
  inStep = ['there'];
  t.match(await stopping, { code: 0, drawn: /% are copied/ });
  await says(/has a whole copy/);
  t.notMatch((await run('1', 'status')).out, /one copy/);
  t.match(await run('1', 'backup', `${dir}/backup`), { code: 0, errors: /no messages or files/ });

  const former = /one copy, at the former mailbox 192.0.2.1/;
  standby = { copy: { position, percent: 99, hasSurplus: 1 } };
  await says(former);
  standby = { state: 'stopping', copy: { position, percent: 0 } };
  await says(/192.0.2.1:7410 does not answer/);
  t.match((await run('2', 'status')).out, former, 'a stop hands nothing over');
  standby = { copy: { position, percent: 99, hasSurplus: 0 } };
  await says(/^(?!.*one copy).*has a whole copy/s);

  standby = { address: '127.0.0.1:7411', copy: { position, percent: 99, hasSurplus: 1 } };
  await says(/former mailbox 127.0.0.1/);
  const refused = await runWith({}, 'remove', '3', '--data', cluster.dataDir('1'));
  t.match(refused, { code: 1, errors: /handed them over.*CLI_ONLY_COPY/ });
  t.match((await run('1', 'status')).out, /^peer 3/m, 'a removed machine could hand over nothing');

  [inStep, standby] = [[], { copy: { position, percent: 99, hasSurplus: 0 } }];
  await says(/has copied 99 %/);
  standby = {};
  await says(/192.0.2.1:7410 answers\nmail and the backups of pools have one copy/);
  t.equal(
    (await run('1', 'may-stop')).code,
    0,
    'nothing is known of a copy that could be waited for',
  );
  const { code, out } = await run('1', 'remove', '3');
  t.equal(code, 0);
  t.match(out, /has left the cluster. Keep its data: /);
});
