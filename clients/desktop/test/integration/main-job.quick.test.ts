// The one pass of `npm test` through real nodes, disks and connections.

import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import t from 'tap';
import { TestNode } from '../../testing/index.ts';
import { linkAgent } from '../kit/link-agent.ts';
import { shortDirectory } from '../kit/short-directory.ts';
import { stopForGood, TestPerson } from '../kit/test-person.ts';

t.test('two agents meet through three nodes, and exchange a message and a file', async (t) => {
  const dir = shortDirectory(t);
  const cluster = await TestNode.startThree(join(dir, 'servers'));
  t.teardown(cluster.stop);
  const { origin } = cluster;
  const ada = await TestPerson.create(join(dir, 'ada'), origin, await cluster.adminFragment());
  await ada.rockpool.renameMe('Ada', 200);
  await ada.rockpool.createPool('Book club');
  const ben = await TestPerson.create(join(dir, 'ben'), origin, await ada.invite());
  await ben.rockpool.renameMe('Ben', 100);
  const [a, b] = await Promise.all([
    linkAgent(join(dir, 'a'), ada),
    linkAgent(join(dir, 'b'), ben),
  ]);
  t.teardown(() => Promise.all([a.end('SIGTERM'), b.end('SIGTERM')]));
  await ada.rockpool.sendText(ada.poolId, 'hello');
  await Promise.all([a.event('message'), b.event('message')]);
  await stopForGood([ada, ben]);

  t.match(await b.run(['say', 'Where is the map?', '--to', 'book']), { code: 0 });
  t.match(await a.event('message'), { text: 'Where is the map?' });

  const content = randomBytes(1_000_000);
  await writeFile(join(dir, 'map.bin'), content);
  t.match(await a.run(['send', join(dir, 'map.bin'), '--to', 'book', '--no-wait']), { code: 0 });
  await b.event('received');
  t.match(await b.run(['receive', '--into', join(dir, 'in')]), { code: 0 });
  t.ok(content.equals(await readFile(join(dir, 'in', 'map.bin'))));
});
