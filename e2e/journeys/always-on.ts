import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { digest } from '../kit/files/digest.ts';
import { journey, tags } from '../kit/journey.ts';
import { message } from '../kit/messages/message-actions.ts';
import { expect } from '../kit/waiting.ts';

const FILE = 'tides.bin';
const FILE_BYTES = 1024 * 1024;
const SAVE_TIMEOUT_MS = 60_000;
const AWAY = 'about:blank';

// A mailbox would do the work of the always-on member.
journey.use({ clusterOptions: { nodes: 1, mailbox: false } });

journey(
  'two people who are never online together talk and share a file through the always-on member',
  tags({ tier: 'ci', features: ['always-on'] }),
  async ({ onCluster: test }) => {
    const operator = await test.person('operator');
    const ada = await test.person('ada');
    const ben = await test.person('ben');
    const keeper = await AgentDevice.create();
    const path = join(keeper.directory, FILE);
    try {
      await test.step('an administrator has an agent that offers itself to everybody', async () => {
        await operator.createAccount(await test.cluster.firstAdminLink());
        await operator.createPool('Welcome');
        await operator.rename('Server');
        await keeper.joinAccount(operator, 2, '--always-on', '--for-everybody');
        assert.deepEqual(await keeper.agent.event('offering'), { event: 'offering' });
        await operator.page.keyboard.press('Escape');
        await ada.joinAsNewcomer(await operator.invite());
        await operator.open(AWAY);
      });
      const link = await test.step('Ada creates a pool and accepts the offer', async () => {
        await ada.rename('Ada');
        await ada.press('New pool');
        const offer = ada.page.getByRole('checkbox', { name: /whoever runs this server/ });
        await expect(offer).not.toBeChecked();
        await offer.check();
        await ada.createPool('Tide tables');
        await keeper.agent.event('keeping');
        return ada.invite();
      });
      const pool = ada.page.url();
      await test.step('she writes, sends a file, and goes away', async () => {
        await writeFile(path, randomBytes(FILE_BYTES));
        await ada.say('low water at six');
        await ada.attach(path);
        await keeper.waitForMessage('low water at six');
        await keeper.agent.event('received');
        await ada.open(AWAY);
      });
      await test.step('Ben joins, has both, answers, and goes away', async () => {
        await ben.joinAsNewcomer(link);
        await ben.rename('Ben');
        await ben.reads('low water at six');
        assert.equal(await digest(await ben.save(FILE, SAVE_TIMEOUT_MS)), await digest(path));
        await ben.say('I will be there');
        await keeper.waitForMessage('I will be there');
        await ben.open(AWAY);
      });
      await test.step('Ada comes back, reads the answer, and is told that Ben has her message', async () => {
        await ada.open(pool);
        await ada.reads('I will be there');
        await message(ada, 'low water at six')
          .getByRole('button', { name: /^Delivered to .*Ben/ })
          .waitFor();
      });
      await test.step('she adds it to a pool that she has made without it', async () => {
        await ada.press('New pool');
        await ada.createPool('Later');
        await ada.press('Add the server’s device');
        await ada.page.getByText('Server’s always-on device keeps this pool').waitFor();
      });
    } finally {
      await keeper.leave();
    }
  },
);
