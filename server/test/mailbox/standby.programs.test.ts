// Real nodes choose among mailboxes that are processes of their own.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { COMMAND_PATH } from '@rockpool/cli';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { serviceFindings } from '../../src/findings/service-findings.ts';
import { freeTcpPort } from '../../src/launcher/free-ports.ts';
import { TestCluster } from '../kit/test-cluster.ts';

t.test('[STBY-1] a standby takes over when a machine dies, but not for a node alone', async (t) => {
  const dir = t.testdir({ secret: 's'.repeat(32) });
  const cluster = await TestCluster.start(3, { ROCKPOOL_CLUSTER_SECRET_FILE: `${dir}/secret` });
  t.teardown(() => cluster.discard());
  const start = async (name: string) => {
    const [port, address] = [await freeTcpPort(), `127.0.0.1:${await freeTcpPort()}`];
    const node = `http://127.0.0.1:${cluster.port(name)}`;
    const args = [`--data=${dir}/${name}`, `--nodes=${node}`, `--port=${port}`];
    const peer = [`--peer-address=${address}`, `--cluster-secret-file=${dir}/secret`];
    const child = spawn(process.execPath, [COMMAND_PATH, 'mailbox', ...args, ...peer], {
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    const ended = once(child, 'exit');
    const kill = () => Promise.all([child.kill('SIGKILL'), ended]);
    t.teardown(kill);
    const instance = () =>
      fetch(`http://127.0.0.1:${port}/mailbox`).then(
        ({ headers }) => headers.get('rockpool-mailbox'),
        () => null,
      );
    await until(`mailbox ${name} serves`, async () => (await instance()) !== null);
    return { address, node, kill, instance };
  };
  const said = async () =>
    serviceFindings(await cluster.running.get('2')!.status())
      .map(({ words }) => words)
      .join('\n');
  const first = await start('1');
  const [second, third] = await Promise.all([start('2'), start('3')]);
  const before = await first.instance();
  t.same([await second.instance(), await third.instance()], [before, before]);
  const headers = { authorization: `Bearer ${'0'.repeat(64)}` };
  t.equal(
    (await fetch(`${first.node}/mailbox-heartbeat`, { method: 'POST', headers })).status,
    403,
  );

  await new Promise((resolve) => setTimeout(resolve, 3_000));
  await cluster.stopNode('1');
  // Longer than a takeover takes.
  await new Promise((resolve) => setTimeout(resolve, 13_000));
  t.equal(await second.instance(), before);

  await first.kill();
  const killedMs = performance.now();
  await until('another one serves', async () => (await second.instance()) !== null);
  t.comment(`the takeover took ${Math.round(performance.now() - killedMs)} ms`);
  t.equal(await third.instance(), await second.instance());
  t.match(await said(), `the standby mailbox at ${first.address} does not answer`);
  t.match(await said(), /^the mailbox at \S+ answers$/m);
});
