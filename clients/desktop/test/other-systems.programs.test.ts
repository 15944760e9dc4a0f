// A node, an agent and their commands as processes. On Linux they run under the rules of Windows. The workflow for GitHub runs this
// file on Windows and macOS as they are.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isMarkedAsDownloaded, WINDOWS_RULES } from '@rockpool/system/testing';
import t from 'tap';
import { TestNode } from '../testing/index.ts';
import { linkAgent } from './kit/link-agent.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

process.env['NODE_OPTIONS'] = WINDOWS_RULES;
// These rules act through system/src/platform.ts, of which a bundle has its own copy.
delete process.env['TEST_BUNDLE'];

const dir = shortDirectory(t);
const node = await TestNode.start(dir);
const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
const linking = linkAgent(join(dir, 'agent'), ada);
t.teardown(async () => {
  await linking.then((it) => it.end('SIGKILL')).finally(() => node.stop());
  await stopForGood([ada]);
});
const agent = await linking;

t.test('a folder is saved under its name, and its files are marked as downloads', async (t) => {
  const [papers, into] = [join(dir, 'Papers'), join(dir, 'into')];
  mkdirSync(join(papers, 'sub'), { recursive: true });
  writeFileSync(join(papers, 'sub', 'plan.txt'), 'the plan');
  const sent = await agent.run(['send', papers, '--to', 'me', '--no-wait']);
  t.equal(sent.code, 0, sent.errors);
  const saved = await agent.run(['files', 'save', 'Papers', '--into', into]);
  t.equal(saved.code, 0, saved.errors);
  t.same(readdirSync(into), ['Papers']);
  const file = join(into, 'Papers', 'sub', 'plan.txt');
  t.equal(readFileSync(file, 'utf8'), 'the plan');
  t.ok(isMarkedAsDownloaded(file));
});

t.test('the agent quits in order', async (t) => {
  t.match(await agent.run(['open', '--quit']), { code: 0, out: 'The agent has stopped.' });
  t.equal(await agent.exitCode(), 0);
  t.notOk(readdirSync(agent.data).includes('agent.sock'));
});
