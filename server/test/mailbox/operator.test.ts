// What an operator gets wrong, and how the mailbox shows it.
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { freeTcpPort } from '../../src/index.ts';
import { readLauncherOptions } from '../../src/launcher/launcher-options.ts';
import { mailboxProblems, readMailboxSizes } from '../../src/mailbox/settings.ts';
import { item, KeyServer, testMailbox } from './kit.ts';

t.test('sizes are read as people type them', async (t) => {
  for (const typed of ['2000', '2GB', '2 g', '"2000"', "'2gb'", ' 2000\r']) {
    t.equal(readMailboxSizes({ ROCKPOOL_MAILBOX_QUOTA: typed }).diskBytes, 2e9, typed);
  }
  t.equal(readMailboxSizes({}, { 'file-max': '1.5GB' }).fileBytesMax, 1.5e9);
  t.equal(readLauncherOptions([], { ROCKPOOL_MAILBOX: '"True"' }).mailbox, true);
});

t.test('wrong values and misspelt names are refused', async (t) => {
  t.match(mailboxProblems({ ROCKPOOL_MAILBOX_QUOTA: 'lots' }), [/such as 20GB/]);
  t.match(mailboxProblems({ ROCKPOOL_MAILBOX_QUOTA: '5kB' }), [/at least 1 MB/]);
  t.match(mailboxProblems({ ROCKPOOL_MAILBOX_QOUTA: '5' }), [/QOUTA is not a setting/]);
  t.match(mailboxProblems({ ROCKPOOL_MAILBOX: 'maybe' }), [/yes or no/]);
  t.same(mailboxProblems({ ROCKPOOL_MAILBOX_PORT: 'tcp://192.0.2.1:8060' }), [], 'Kubernetes');
});

t.test('[BOX-2] a mailbox that has no key for tickets yet answers 503', async (t) => {
  const [node, port] = [await KeyServer.start(t), await freeTcpPort()];
  node.isDown = true;
  const more = { nodes: [node.origin], metrics: { address: '127.0.0.1', port } };
  const { origin, logged } = await testMailbox(t, more);
  const metrics = async () => (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  await until(() => logged.join().includes('--nodes'));
  t.equal((await fetch(`${origin}/mailbox`)).status, 503);
  t.match(await metrics(), 'rockpool_mailbox_has_key 0');
  node.isDown = false;
  t.equal((await fetch(`${origin}/mailbox`)).status, 200, 'as soon as a node answers');
  t.match(await metrics(), 'rockpool_mailbox_has_key 1');
});

t.test('a directory that is lost while the mailbox runs is made anew', async (t) => {
  const root = t.testdir();
  const dataDir = join(root, 'data');
  const { as, logged } = await testMailbox(t, { dataDir });
  await as(1).ask('put', { items: [item(0, 1)] });
  renameSync(dataDir, join(root, 'lost'));
  const file = { items: [item(0, 1, { kind: 'file' })] };
  await until(async () => (await as(1).status('put', file)) === 200);
  const { streams } = await as(1).ask('look', {});
  t.same(
    streams.map(({ kind }) => kind),
    ['file'],
    'devices see what they must upload again',
  );
  t.match(logged.join(), 'emptied or replaced');
});
