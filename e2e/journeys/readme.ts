// Pastes the commands of README.md as an ordinary user with the oldest Node that it allows. They use port 8080.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { otherThan } from '../kit/deployment/deployment.ts';
import { exchange, meet } from '../kit/deployment/first-use.ts';
import { run } from '../kit/deployment/operator.ts';
import { OLD_NODE, PackageUser } from '../kit/deployment/package-user.ts';
import { blockOf, inlineOf } from '../kit/deployment/page-commands.ts';
import { type ClusterTest, journey, report, runOnServers, tags } from '../kit/journey.ts';
import { RunningCluster } from '../kit/servers/cluster.ts';

const PAGE = 'README.md';
const ROOT = join(import.meta.dirname, '..', '..');

journey(
  'the commands of README.md start a cluster from a clean clone, and from its package',
  tags({ tier: 'nightly' }),
  async () => {
    // The second line of that block runs the tests.
    const [start = ''] = blockOf(PAGE, 'In a clone of the repository:').split('\n');
    const pack = `${inlineOf(PAGE, 'With the package,')}\n${blockOf(PAGE, 'With the package,')}`;
    const user = await PackageUser.create();
    try {
      for (const [lines, data] of [
        [start, 'clone/.data'],
        [pack, '.local/share/rockpool'],
      ] as const) {
        report(lines.trim().replaceAll(/^/gm, '  $ '));
        const clone = join(user.home, 'clone');
        await run('rm', ['--recursive', '--force', clone], process.env);
        await run('git', ['clone', '--quiet', '--no-hardlinks', ROOT, clone], process.env);
        await user.own(clone);
        const shell = await user.shell(clone, OLD_NODE);
        const cluster = await RunningCluster.paste(shell, lines, join(user.home, data));
        await runOnServers(cluster, fiveMinutes);
      }
    } finally {
      await user.leave();
    }
  },
);

/** The section "Five minutes" of the page. */
async function fiveMinutes(test: ClusterTest): Promise<void> {
  const { cluster } = test;
  const [ada, ben] = [await test.person('ada'), await test.person('ben')];
  await test.step('two people sign up, and exchange a message and a file', async () => {
    assert.ok(cluster.output.includes(inlineOf(PAGE, 'The start prints')));
    assert.ok(existsSync(cluster.dataDirectory));
    await meet(await cluster.firstAdminLink(), ada, ben);
    await exchange(ada, ben);
  });
  await test.step('they go on while a node is killed, and the node restarts', async () => {
    const pids = await cluster.nodePids();
    const killed = otherThan(await ben.homeNode(), [...pids.keys()]);
    const notified = ben.hearsOfServers(new RegExp(`Node ${killed} stopped; no action needed`));
    await cluster.killNode(killed);
    await Promise.all([
      notified.then(() => ben.hearsOfServers(new RegExp(`Node ${killed} is back`))),
      exchange(ben, ada),
      cluster.nodeRestarted(killed, pids.get(killed)!),
    ]);
  });
}
