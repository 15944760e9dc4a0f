// Two agents in network namespaces keep a folder the same while the cable between them is pulled and put back.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { digest } from '../kit/files/digest.ts';
import { type ClusterTest, journey, requires, tags } from '../kit/journey.ts';
import { forwardPort } from '../kit/network/forward-port.ts';
import { NetworkNamespaces } from '../kit/network/network-namespaces.ts';
import { expect, waitUntil } from '../kit/waiting.ts';

const SIDES = ['desk', 'laptop'] as const;
const FILM_BYTES = 64 * 2 ** 20;
/** The film takes ten seconds, so that the cable can be pulled in the middle. */
const SLOW_CABLE = ['tbf', 'rate', '50mbit', 'burst', '64kb', 'latency', '50ms'];
const WAIT_MAX_MS = 120_000;

requires(() => NetworkNamespaces.missingRequirement([{ program: 'tc', from: 'iproute2' }]));

// The cable must be the only way for a file.
journey.use({ clusterOptions: { nodes: 1, mailbox: false } });

journey(
  'two agents keep a folder the same while their cable is pulled and put back',
  tags({ tier: 'ci', features: ['shared-folders'] }),
  async ({ onCluster: test }) => {
    await using opened = new AsyncDisposableStack();
    const spaces = opened.adopt(await NetworkNamespaces.open('folders'), (it) => it.remove());
    for (const side of SIDES) await spaces.add(side);
    await spaces.cable('desk', 'cable', 'laptop', 'cable');
    await spaces.run('desk', ['tc', 'qdisc', 'add', 'dev', 'cable', 'root', ...SLOW_CABLE]);
    const ada = await test.person('ada');
    await ada.createAccount(await test.cluster.firstAdminLink());
    const port = Number(new URL(test.cluster.origin).port);
    const add = async (at: 0 | 1) => {
      const side = SIDES[at];
      await spaces.ip(side, 'address', 'add', `10.77.0.${at + 1}/24`, 'dev', 'cable');
      await spaces.ip(side, 'link', 'set', 'cable', 'up');
      opened.adopt(await forwardPort(spaces.enter(side), port), (server) => void server.close());
      const device = opened.adopt(await AgentDevice.create(spaces.enter(side)), (it) => it.leave());
      await device.joinAccount(ada, at + 2);
      return device;
    };
    // The laptop reaches the servers through its loopback interface.
    const setCable = async (state: 'up' | 'down') => {
      for (const name of ['cable', 'lo']) await spaces.ip('laptop', 'link', 'set', name, state);
    };
    await runSteps(test, await add(0), await add(1), setCable);
  },
);

async function runSteps(
  test: ClusterTest,
  desk: AgentDevice,
  laptop: AgentDevice,
  setCable: (state: 'up' | 'down') => Promise<void>,
): Promise<void> {
  const [here, there] = [join(desk.directory, 'Papers'), join(laptop.directory, 'Papers')];
  const unfinished = join(there, '.rockpool/unfinished');
  await test.step('the desk shares a folder, and the laptop joins', async () => {
    mkdirSync(here);
    for (const name of ['plan.txt', 'old.txt', 'moved.txt']) writeFileSync(join(here, name), name);
    await folders(desk, 'share', here);
    await expect.poll(() => folders(laptop), { timeout: WAIT_MAX_MS }).toContain('offered');
    await folders(laptop, 'join', 'Papers', there);
    await folders(laptop, 'get', 'Papers');
    assert.deepEqual(textsIn(there), textsIn(here));
  });
  await test.step('the cable is pulled in the middle of a file', async () => {
    // On a busy machine, the agent would send the first part of a file that is written in place.
    writeFileSync(join(desk.directory, 'film'), randomBytes(FILM_BYTES));
    renameSync(join(desk.directory, 'film'), join(here, 'film'));
    const sizeOf = (name: string) => statSync(join(unfinished, name)).size;
    await waitUntil(
      'a part of the file has come',
      WAIT_MAX_MS,
      () =>
        existsSync(unfinished) && readdirSync(unfinished).some((it) => sizeOf(it) > FILM_BYTES / 4),
    );
    await setCable('down');
    await expect
      .poll(() => folders(laptop, 'status'), { timeout: WAIT_MAX_MS })
      .toContain('"reason":"unavailable"');
    assert.ok(!existsSync(join(there, 'film')));
  });
  await test.step('both change files, one of them the same', async () => {
    writeFileSync(join(here, 'plan.txt'), 'by the desk');
    writeFileSync(join(there, 'plan.txt'), 'by the laptop');
    rmSync(join(there, 'old.txt'));
    renameSync(join(here, 'moved.txt'), join(here, 'renamed.txt'));
    await expect.poll(() => folders(desk), { timeout: WAIT_MAX_MS }).toContain('"state":"alone"');
  });
  await test.step('the cable is put back, and both have everything', async () => {
    await setCable('up');
    await waitUntil('both are up to date', WAIT_MAX_MS, async () => {
      const states = (await folders(desk)) + (await folders(laptop));
      const isSame = `${readdirSync(here).sort()}` === `${readdirSync(there).sort()}`;
      return isSame && states.match(/"overall":"upToDate"/g)?.length === 2;
    });
    assert.deepEqual(textsIn(there), textsIn(here));
    assert.deepEqual(Object.values(textsIn(here)).sort(), [
      'by the desk',
      'by the laptop',
      'moved.txt',
    ]);
    assert.equal(await digest(join(there, 'film')), await digest(join(here, 'film')));
    assert.match(await folders(desk, 'versions', 'Papers'), /old\.txt/);
  });
}

async function folders({ agent }: AgentDevice, ...args: readonly string[]): Promise<string> {
  const { code, out, errors } = await agent.run(['folders', ...args, '--json']);
  assert.equal(code, 0, errors);
  return out;
}

function textsIn(root: string): Record<string, string> {
  const names = readdirSync(root).filter((name) => name.endsWith('.txt'));
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(root, name), 'utf8')]));
}
