import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { AgentProcess, runCommand } from '@rockpool/desktop/testing';
import { freeUdpPort } from '@rockpool/server';
import { type Installation, OLD_NODE, PackageUser } from '../kit/deployment/package-user.ts';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { digest } from '../kit/files/digest.ts';
import { type BrowserTest, journey, tags } from '../kit/journey.ts';
import { Person } from '../kit/person.ts';
import { RunningCluster } from '../kit/servers/cluster.ts';
import { stunReturnsOurPort } from '../kit/servers/stun-request.ts';

const POOL = 'Tide tables';
const FILE_BYTES = 1024 * 1024;
const SAVE_TIMEOUT_MS = 60_000;
const NEW_NODE = { node: process.versions.node, npm: '11.19.1' };

const TSC = join(import.meta.dirname, '..', '..', 'node_modules', '.bin', 'tsc');

/** JavaScript, whose types are checked. Without the package's declarations, `error` would have no type. */
const program = (data: string, directory: string) => `
import { connect, RockpoolError } from 'rockpool';

const agent = await connect({ data: ${JSON.stringify(data)} });
for await (const event of agent.events({ pool: '${POOL}', since: 'all' })) {
  if (event.event === 'message' && event.text === 'low water at six') await agent.reply(event, 'noted');
  if (event.event !== 'file') continue;
  await agent.save(event.shortId, ${JSON.stringify(directory)});
  break;
}
const error = await agent.say('Chess', 'hello').catch((error) => error);
console.log(error instanceof RockpoolError && error.code);
`;

const APP = `
import { join } from 'rockpool/room';

const [one, two] = await Promise.all([join({ room: 'tides' }), join({ room: 'tides' })]);
one.on('join', (peer) => one.send('low water', { to: peer }));
two.on('message', (data, peer) => {
  console.log(peer.name, data);
  one.leave();
  two.leave();
});
`;

journey(
  'the npm package works outside the clone, from its file and from a git URL',
  tags({ tier: 'nightly' }),
  async ({ inBrowser: test }) => {
    const user = await PackageUser.create();
    try {
      const file = await test.step('the package is made', () => user.packClone());
      const url = await user.publishClone();
      const installed =
        await test.step('it is installed with two versions of Node, and from git', () =>
          Promise.all([
            user.install(file, OLD_NODE),
            user.install(file, NEW_NODE),
            user.install(url, OLD_NODE),
          ]));
      await test.step('a global installation from git names the two commands that work', () =>
        assert.rejects(user.installGlobally(url, OLD_NODE), /npm pack URL.*--global FILE/s));
      for (const installation of installed) await useInstallation(test, user, installation);
    } finally {
      await user.leave();
    }
  },
);

/** Does what the first page of the README describes. */
async function useInstallation(
  test: BrowserTest,
  user: PackageUser,
  installation: Installation,
): Promise<void> {
  const { rockpool } = installation;
  await test.step('it prints its version and answers STUN requests', async () => {
    const { out, errors } = await runCommand(['--version'], { rockpool });
    assert.match(out, /^rockpool \d+\.\d+\.\d+\n$/, errors);
    await answersStun(rockpool);
  });
  const dataDirectory = await user.directory('data-');
  const cluster = await test.step('rockpool up is ready', () => {
    return RunningCluster.start({ rockpool, dataDirectory });
  });
  await test.step('rockpool doctor confirms the web client', async () => {
    const { out, errors } = await runCommand(['doctor', cluster.origin], { rockpool });
    assert.match(out, /delivers exactly the web client/, errors);
  });
  const directory = await user.directory('agent-');
  const agent = await AgentProcess.on(join(directory, 'data'), [], rockpool);
  const desk = AgentDevice.in(directory, agent);
  try {
    const ada = await Person.arrive(test.browser, 'ada');
    const ben = await Person.arrive(test.browser, 'ben');
    await test.step('two people exchange a message and a file', async () => {
      await ada.createAccount(await cluster.firstAdminLink());
      // A new agent waits five seconds for a name that does not come.
      await ada.rename('Ada');
      await ada.createPool(POOL);
      await ben.joinAsNewcomer(await ada.invite());
      await ben.rename('Ben');
      await ben.say('low water at six');
      await ada.reads('low water at six');
      const path = join(directory, 'shells.bin');
      await writeFile(path, randomBytes(FILE_BYTES));
      await ada.attach(path);
      assert.equal(await digest(await ben.save('shells.bin', SAVE_TIMEOUT_MS)), await digest(path));
    });
    await test.step('an agent joins and sends a message', async () => {
      await desk.joinAccount(ada, 2);
      await desk.sendMessage('from the desk', POOL);
      await ben.reads('from the desk');
    });
    await test.step('the agent serves its window', async () => {
      const { out, errors } = await agent.run(['open', '--print']);
      assert.match(out, /^http:/, errors);
      const window = await Person.arrive(test.browser, 'window');
      await window.open(out.trim());
      await window.reads('from the desk');
      await window.leave();
    });
    await test.step('a program with checked types uses the library without native modules', async () => {
      await runProgram(installation, agent.data, directory);
      await ben.reads('noted');
      assert.equal(
        await digest(join(directory, 'shells (2).bin')),
        await digest(join(directory, 'shells.bin')),
      );
    });
    await test.step('a program meets itself in a room, with a pass from the agent', async () => {
      const made = await agent.run(['pools', 'app-pass', POOL]);
      assert.equal(made.code, 0, made.errors);
      const { node, project: cwd } = installation;
      const env = { ROCKPOOL_APP_PASS: made.out };
      const app = await runCommand(['app.mjs'], { rockpool: node, cwd, env });
      assert.deepEqual([app.code, app.out], [0, 'Ada low water\n'], app.errors);
      assert.equal(await desk.stop(), 0);
    });
    await Promise.all([ada.page.context().close(), ben.page.context().close()]);
  } catch (error) {
    throw new Error(`${error}\nlast output of the servers:\n${await cluster.lastWords()}`);
  } finally {
    await desk.leave();
    await cluster.discard();
  }
}

async function runProgram({ project, node }: Installation, data: string, directory: string) {
  await writeFile(join(project, 'program.mjs'), program(data, directory));
  await writeFile(join(project, 'app.mjs'), APP);
  const checks = ['--noEmit', '--strict', '--allowJs', '--checkJs', '--module', 'nodenext'];
  const types = await runCommand([...checks, 'program.mjs', 'app.mjs'], {
    rockpool: [TSC],
    cwd: project,
  });
  assert.equal(types.code, 0, types.out);
  const ran = await runCommand(['--no-addons', 'program.mjs'], { rockpool: node, cwd: project });
  assert.equal(ran.out, 'POOL_UNKNOWN\n', ran.errors);
}

async function answersStun([program = '', ...args]: readonly string[]): Promise<void> {
  const port = await freeUdpPort();
  const stun = spawn(program, [...args, 'stun', '--port', `${port}`], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    await once(stun.stdout, 'data');
    assert.equal(await stunReturnsOurPort('127.0.0.1', port), true);
  } finally {
    stun.kill();
    await once(stun, 'close');
  }
}
