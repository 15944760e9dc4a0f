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
t.setTimeout(180_000);

const dir = shortDirectory(t);
const node = await TestNode.start(dir);
const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
const linking = linkAgent(join(dir, 'agent'), ada);
t.teardown(async () => {
  await linking.then((it) => it.end('SIGKILL')).finally(() => node.stop());
  await stopForGood([ada]);
});
const agent = await linking;

t.test('a folder and a file are saved under their names, marked as downloads', async (t) => {
  const [papers, into] = [join(dir, 'Papers'), join(dir, 'into')];
  mkdirSync(join(papers, 'sub'), { recursive: true });
  writeFileSync(join(papers, 'sub', 'plan.txt'), 'the plan');
  writeFileSync(join(dir, 'report.bin'), 'the report');
  const sent = await agent.run(['send', papers, join(dir, 'report.bin'), '--to', 'me', '--no-wait']);
  t.equal(sent.code, 0, sent.errors);
  for (const name of ['Papers', 'report.bin']) {
    const saved = await agent.run(['files', 'save', name, '--into', into]);
    t.equal(saved.code, 0, saved.errors);
  }
  t.same(readdirSync(into).sort(), ['Papers', 'report.bin']);
  const files = [join(into, 'Papers', 'sub', 'plan.txt'), join(into, 'report.bin')];
  t.same(
    files.map((it) => readFileSync(it, 'utf8')),
    ['the plan', 'the report'],
  );
  t.same(files.map(isMarkedAsDownloaded), [true, true]);
});

t.test('the agent quits in order', async (t) => {
  t.match(await agent.run(['open', '--quit']), { code: 0, out: 'The agent has stopped.' });
  t.equal(await agent.exitCode(), 0);
  t.notOk(readdirSync(agent.data).includes('agent.sock'));
});
