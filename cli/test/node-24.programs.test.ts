// How the installed package finds a Node 24 if the user's Node is older.

import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t, { type Test } from 'tap';

const BIN = join(import.meta.dirname, '..', '..', 'bin');
const PLATFORM = `${process.platform}-${process.arch}`;
const NODE = `node_modules/node-${PLATFORM}`;

/** An installed package in a project that has an older Node of its own, and an npm that runs `script`. */
function install(t: Test, script: string) {
  const project = t.testdir();
  const rockpool = join(project, 'node_modules', 'rockpool');
  const [older, cache, npm] = [join(project, NODE), join(project, 'cache'), join(project, 'npm')];
  for (const directory of [older, join(rockpool, 'dist', 'node')]) {
    mkdirSync(directory, { recursive: true });
  }
  writeFileSync(join(older, 'package.json'), '{"version":"18.0.0"}');
  cpSync(join(BIN, 'node-24.cjs'), join(rockpool, 'bin', 'node-24.cjs'));
  const lock = { packages: { [NODE]: { version: '24.1.0' } } };
  writeFileSync(join(rockpool, 'dist', 'node', 'package-lock.json'), JSON.stringify(lock));
  writeFileSync(npm, `#!/bin/sh\n${script}\n`);
  chmodSync(npm, 0o755);
  const code = `
    try { console.log(require('./bin/node-24.cjs').findNode24(${JSON.stringify(cache)})); }
    catch (error) { console.log(error.message); }`;
  const env = { ...process.env, PATH: `${project}:${process.env['PATH']}` };
  const run = () => spawnSync(process.execPath, ['-e', code], { cwd: rockpool, env }).stdout;
  return { cache, find: () => run().toString().trim() };
}

t.test('npm fetches Node 24 once, also where the project has an older Node', async (t) => {
  const fetching = `test ! -e "$0.used" && touch "$0.used" && mkdir -p ${NODE}/bin && touch ${NODE}/bin/node`;
  const { cache, find: findNode } = install(t, fetching);
  const expected = join(cache, `node-24.1.0-${PLATFORM}`, 'bin', 'node');
  t.equal(findNode(), expected);
  t.ok(existsSync(expected));
  t.equal(findNode(), expected, 'the second time without npm');
});

t.test('if npm fails, the error has its reason and the next step', async (t) => {
  const { cache, find: findNode } = install(t, 'echo no network >&2; exit 1');
  t.match(findNode(), /^no network\n.* install Node 24 from https:/);
  t.same(readdirSync(cache), [], 'nothing is left behind');
});
