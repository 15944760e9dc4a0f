// What a real agent prints about its failures.

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { TestNode } from '../testing/index.ts';
import { linkAgent } from './kit/link-agent.ts';
import { runHere } from './kit/run-here.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const dir = shortDirectory(t);
const node = await TestNode.start(join(dir, 'server'));
const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
const agent = await linkAgent(join(dir, 'a'), ada);
await stopForGood([ada]);
t.teardown(async () => {
  await agent.end('SIGTERM');
  await node.stop();
});

t.test("an unexpected failure is printed with the system's error and the path", async (t) => {
  const [file, blobs] = [join(dir, 'diary.txt'), join(agent.data, 'blobs')];
  writeFileSync(file, 'a secret');
  rmSync(blobs, { recursive: true });
  t.equal((await runHere(agent.data, ['send', file, '--to', 'me', '--no-wait'])).code, 1);
  await agent.end('SIGTERM');
  t.match(agent.errors, new RegExp(`Z error .*ENOENT.*${blobs}`));
  t.notMatch(agent.errors, /diary|secret|Z (warn|info) /);
});

t.test('--verbose adds the steps, without the content of messages', async (t) => {
  agent.errors = '';
  agent.start('--verbose');
  await agent.event('status', ({ server }) => server === 'online');
  t.equal((await runHere(agent.data, ['say', 'a secret', '--to', 'me'])).code, 0);
  await agent.end('SIGTERM');
  t.match(agent.errors, /Z info agent: A command asks for say\./);
  t.notMatch(agent.errors, /secret/);
});
