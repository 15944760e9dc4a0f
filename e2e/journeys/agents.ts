import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { digest } from '../kit/files/digest.ts';
import { journey, tags } from '../kit/journey.ts';
import { fileDetailsSay } from '../kit/messages/message-actions.ts';
import { eventually } from '../kit/waiting.ts';

const POOL = 'Tide tables';
const FILE_BYTES = 4 * 1024 * 1024;
const SAVE_TIMEOUT_MS = 60_000;

journey(
  'a browser and two agents in one pool exchange messages and files both ways',
  tags({ tier: 'ci', features: ['messages', 'files', 'paid-access'] }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada');
    const desk = await AgentDevice.create();
    const attic = await AgentDevice.create();
    for (const device of [desk, attic]) test.defer(() => device.leave());
    await test.step('somebody has an account and a pool', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink());
      // A new agent waits five seconds for a name that does not come.
      await ada.rename('Ada');
      await ada.createPool(POOL);
    });
    await test.step('two agents are added by their codes', async () => {
      await desk.joinAccount(ada, 2);
      await attic.joinAccount(ada, 3);
      await ada.isConnectedTo(2);
    });
    await test.step('both agents receive a message from the browser', async () => {
      await ada.say('low water at six');
      await Promise.all([
        desk.waitForMessage('low water at six'),
        attic.waitForMessage('low water at six'),
      ]);
    });
    await test.step('the browser and the other agent receive a message from an agent', async () => {
      await desk.sendMessage('from the desk', POOL);
      await Promise.all([ada.reads('from the desk'), attic.waitForMessage('from the desk')]);
    });
    await test.step('an agent answers by the id that the other one prints, and reacts', async () => {
      const { out } = await attic.agent.run(['messages', '--from', POOL]);
      const [, id = ''] = /^(\w{8}) .*: low water at six$/m.exec(out) ?? [];
      for (const args of [
        ['reply', id, 'then we walk'],
        ['react', id, '👍'],
      ]) {
        const { code, errors } = await desk.agent.run(args);
        assert.equal(code, 0, errors);
      }
      await ada.reads('then we walk');
      await attic.agent.event('reacted', ({ shortId, emoji }) => shortId === id && emoji === '👍');
    });
    await test.step('the browser and the other agent receive a file from an agent', async () => {
      const path = await fileIn(desk.directory, 'from-desk.bin');
      await desk.sendFile(path, POOL);
      const [saved, received] = await Promise.all([
        ada.save('from-desk.bin', SAVE_TIMEOUT_MS),
        attic.receiveFile(),
      ]);
      assert.equal(await digest(saved), await digest(path));
      assert.equal(await digest(received), await digest(path));
    });
    await test.step('both agents receive a file from the browser', async () => {
      const path = await fileIn(desk.directory, 'from-browser.bin');
      await ada.attach(path);
      for (const received of await Promise.all([desk.receiveFile(), attic.receiveFile()])) {
        assert.match(received, /from-browser( \(2\))?\.bin$/);
        assert.equal(await digest(received), await digest(path));
      }
      await fileDetailsSay(ada, 'from-browser.bin', /On 2 other devices/);
    });
    await test.step('the browser and the other agent receive a folder that is read in place', async () => {
      const folder = join(desk.directory, 'charts');
      await mkdir(join(folder, 'north'), { recursive: true });
      const path = await fileIn(folder, 'north/bay.bin');
      const sent = await desk.agent.run(['send', folder, '--to', POOL, '--json']);
      assert.match(sent.out, /"isInPlace":true/, sent.errors);
      assert.equal(
        await digest(join(await attic.receiveFile(), 'north/bay.bin')),
        await digest(path),
      );
      await ada.page
        .getByLabel('Folder charts', { exact: true })
        .getByText(/^1 file/)
        .waitFor();
    });
    await test.step('the connection check of an agent reports the network and each connection', async () => {
      const { code, out } = await checkAfterMove(desk);
      const report = JSON.parse(out);
      assert.equal(code, 0, out);
      assert.ok(report.servers.length > 0 && report.servers.every(isAnswering), out);
      assert.equal(report.peers.length, 2, out);
      for (const peer of report.peers) {
        assert.match(peer.words, /^Direct/);
        assert.match(peer.pair, /^(host|srflx|prflx) to (host|srflx|prflx)/);
        assert.equal(peer.relayed, false);
        assert.ok(peer.roundTripMs >= 0 && peer.bytesPerSecond >= 0, out);
        // The connection of two agents has moved to TLS, where no loss can be seen.
        if (peer.kind === 'desktop') assert.equal(peer.lost, undefined, out);
        else assert.ok(peer.lost >= 0 && peer.lost < 1, out);
      }
      const words = await desk.agent.run(['doctor', '--network']);
      assert.match(words.out, / \d+ ms, \d+ % lost, .*\/s now · (host|srflx|prflx) to /);
    });
    await test.step('a customer stays until the date that an agent keeps', async () => {
      const sold = await desk.agent.run(['pools', 'invite', POOL, '--until', '2099-06-30']);
      assert.match(sold.errors, /ends their membership at 2099-07-01 00:00/);
      const ben = await test.person('ben');
      await ben.joinAsNewcomer(sold.out.trim(), 'Ben');
      await ben.say('I have paid');
      await desk.waitForMessage('I have paid');
      const { id } = JSON.parse(
        (await desk.agent.run(['pools', 'show', POOL, '--json'])).out,
      ).members.find((it: { isMe: boolean }) => !it.isMe);
      const ended = await desk.agent.run(['pools', 'extend', POOL, id, '--until', '2020-01-01']);
      assert.equal(ended.code, 0, ended.errors);
      await desk.agent.event('accessEnded', ({ user }) => user === id);
      await ben.page
        .getByText(/removed you from/)
        .first()
        .waitFor();
    });
    await test.step('both agents stop after SIGTERM', async () => {
      assert.deepEqual(await Promise.all([desk.stop(), attic.stop()]), [0, 0]);
    });
  },
);

/** Two agents whose first attempt to move to TLS has failed try again after 30 seconds. */
function checkAfterMove({ agent }: AgentDevice) {
  return eventually(async () => {
    const result = await agent.run(['doctor', '--network', '--json']);
    assert.notEqual(result.out.match(/"lost":/g)?.length, 2, result.out);
    return result;
  });
}

function isAnswering(server: { answered: boolean; roundTripMs: number }): boolean {
  return server.answered && server.roundTripMs >= 0;
}

async function fileIn(directory: string, name: string): Promise<string> {
  const path = join(directory, name);
  await writeFile(path, randomBytes(FILE_BYTES));
  return path;
}
