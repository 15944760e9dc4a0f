// `rockpool open` with a real node, for an agent that is signed in, has expired, or was removed.

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { loadAccount } from '@rockpool/client-core';
import { encodeCbor } from '@rockpool/protocol';
import t from 'tap';
import { openDeviceStore, ROW_KIND } from '../src/platform/adapters/store.ts';
import { openDataDirectory } from '../src/platform/data-directory.ts';
import { TestNode } from '../testing/test-node.ts';
import { linkAgent } from './kit/link-agent.ts';
import { runHere } from './kit/run-here.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

/** Fails while an agent has the directory. The stored chain goes, because its expiry would count instead of the row's. */
async function changeAccount(data: string, change: object): Promise<void> {
  const store = await openDeviceStore(await openDataDirectory(data), () => {});
  const rows = store.rows(ROW_KIND.engine);
  await rows.write([['account', encodeCbor({ v: 1, ...(await loadAccount(rows)), ...change })]]);
  await rows.write((await rows.list('chain/user/')).map(([key]) => [key, undefined]));
  await store.close();
}

t.test('rockpool open says why a sign-in has ended, and leaves no agent behind', async (t) => {
  const dir = shortDirectory(t);
  const node = await TestNode.start(dir);
  const person = await TestPerson.create(join(dir, 'p'), node.origin, await node.adminFragment());
  await person.rockpool.renameMe('Ada', 200);
  const agent = await linkAgent(join(dir, 'a'), person);
  const expired = join(dir, 'expired');
  t.teardown(async () => {
    await agent.end('SIGKILL');
    for (const data of [agent.data, expired]) await runHere(data, ['open', '--quit']);
    await stopForGood([person]);
    await node.stop();
  });
  const status = await runHere(agent.data, ['status', '--agent']);
  t.match(status, { code: 0, out: /^Connected to node \S+ · 0 pools\n$/ });
  await agent.end('SIGTERM');
  cpSync(agent.data, expired, { recursive: true });
  await changeAccount(expired, { expiry: 1 });
  const device = person.rockpool.view().me?.devices.find(({ isThis }) => !isThis);
  t.ok((await person.rockpool.shutOutDevice(device?.deviceId ?? '')).ok);

  const env = {
    ROCKPOOL_PASSPHRASE_FILE: `${agent.data}.passphrase`,
    DBUS_SESSION_BUS_ADDRESS: 'unix:path=/nonexistent',
  };
  const cases = [
    [expired, /has expired\. Run `rockpool agent`.*\(WINDOW_SIGNED_OUT\)$/],
    [agent.data, /was removed.*--sign-out.*\(AGENT_REMOVED\)$/],
  ] as const;
  for (const [data, errors] of cases) {
    const opened = await runHere(data, ['open', '--print'], { env });
    t.match(opened, { code: 1, out: /^$/, errors });
    await t.resolves(changeAccount(data, {}), 'the directory is free');
  }
});
