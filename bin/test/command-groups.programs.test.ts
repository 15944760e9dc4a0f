// To start faster, the program loads only the command group that it needs. Every command must still be found.

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import t from 'tap';
import { loadersOf } from '../command-groups.ts';

const rockpool = (...args: readonly string[]) => {
  const command = join(import.meta.dirname, '..', 'rockpool.cjs');
  return spawnSync(process.execPath, [command, ...args], { encoding: 'utf8' });
};

async function commandsFor(...args: readonly string[]) {
  const groups = await Promise.all((await loadersOf(args)).map((load) => load()));
  return groups.flatMap(({ commands }) => commands);
}

t.test('each command that the help lists is loaded for its name', async (t) => {
  const all = await commandsFor('help');
  t.ok(all.length > 40);
  for (const { name, summary } of all) {
    const loaded = await commandsFor(name, '--help');
    t.ok(
      loaded.some((it) => it.name === name && it.summary === summary),
      `${name}: ${summary}`,
    );
  }
});

t.test('each command for devices is loaded without the others', async (t) => {
  const [devices] = await loadersOf(['help']);
  const commands = (await devices?.())?.commands ?? [];
  t.ok(commands.some(({ name }) => name === 'pools'));
  for (const command of commands) {
    const [first] = await loadersOf([command.name, '--help']);
    t.strictSame((await first?.())?.commands, [command], command.name);
  }
});

t.test('no server keeps the commands for devices in its memory', async (t) => {
  for (const name of ['up', 'node', 'mailbox', 'stun', 'relay'])
    t.notOk(
      (await commandsFor(name)).some((it) => it.name === 'pools'),
      name,
    );
});

t.test('status asks the agent with --agent, and a node without it', async (t) => {
  const data = t.testdir();
  const ofAgent = rockpool('status', '--data', data, '--agent', '--json');
  t.match(ofAgent.stdout, /"code":"AGENT_NOT_RUNNING"/);
  const ofNode = rockpool('status', '--data', data, '--groups');
  t.match(ofNode, { status: 1, stderr: /node/i });
});

t.test('a command that only asks the agent does not load the engine', async (t) => {
  const hook = `import { registerHooks } from 'node:module';
    registerHooks({ load: (url, context, next) => (console.log(url), next(url, context)) });`;
  const node = ['--import', `data:text/javascript,${encodeURIComponent(hook)}`];
  const main = join(import.meta.dirname, '..', 'main.ts');
  const loadedBy = (...args: readonly string[]) =>
    spawnSync(process.execPath, [...node, main, ...args], { encoding: 'utf8' }).stdout;
  for (const name of ['pools', 'say', 'messages', 'polls', 'devices']) {
    const files = loadedBy(name, '--help').match(/^file:/gm);
    t.ok(files !== null && files.length < 160, `${name} loads ${files?.length} files`);
  }
  for (const name of ['send', 'files', 'folders', 'export', 'import-chat', 'doctor']) {
    // With two addresses, `doctor` ends before it asks a server. Its help would load the commands of servers.
    const loaded = loadedBy(name, ...(name === 'doctor' ? ['a', 'b'] : ['--help']));
    t.same(
      [/desktop\/src\/cli\//.test(loaded), /core\/src\/engine\//.test(loaded)],
      [true, false],
      name,
    );
  }
});
