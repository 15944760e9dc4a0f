import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { slowUploads } from '../kit/browser/brief-states.ts';
import { digest } from '../kit/files/digest.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { assertNoCanarySent } from '../kit/privacy/assert-no-canary-sent.ts';
import { canary } from '../kit/privacy/canary.ts';

const FILE_BYTES = 32 * 1024 * 1024;
const TRANSFER_TIMEOUT_MS = 90_000;

// All that arrives must have come directly.
journey.use({ clusterOptions: { nodes: 3, mailbox: false } });

journey(
  'messages and a transfer continue while all servers are down; a new device receives the history',
  tags({ tier: 'nightly' }),
  async ({ onCluster: test }) => {
    const directory = await mkdtemp(join(tmpdir(), 'rockpool-file-'));
    try {
      await runSteps(test, directory);
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  },
);

async function runSteps(test: ClusterTest, directory: string): Promise<void> {
  const { cluster } = test;
  const names = { pool: canary('Pool'), file: `${canary('file')}.bin` };
  const texts = { before: canary('before'), alone: canary('alone'), answer: canary('answer') };
  const later = canary('later');
  const path = join(directory, names.file);
  await writeFile(path, randomBytes(FILE_BYTES));
  const ada = await test.person('ada');
  const ben = await test.person('ben');

  await test.step('two people exchange messages', async () => {
    await ada.createAccount(await cluster.firstAdminLink());
    await ada.createPool(names.pool);
    await ben.joinAsNewcomer(await ada.invite());
    await Promise.all([ada.isConnectedTo(1), ben.isConnectedTo(1)]);
    await ada.say(texts.before);
    await ben.reads(texts.before);
  });
  await test.step('all servers stop in the middle of a transfer', async () => {
    const speedUp = await slowUploads(ada);
    await ada.attach(path);
    await ben.receives(names.file);
    await cluster.stop();
    await Promise.all([ada, ben].map((person) => person.hearsOfServers(/No server answers/)));
    await ben.receives(names.file);
    await speedUp();
  });
  await test.step('messages and the file still arrive', async () => {
    await ada.say(texts.alone);
    await ben.reads(texts.alone);
    await ben.say(texts.answer);
    await ada.reads(texts.answer);
    const saved = await ben.save(names.file, TRANSFER_TIMEOUT_MS);
    assert.equal(await digest(saved), await digest(path), 'the file arrives bit for bit');
  });
  await test.step('the servers restart with their data', async () => {
    await cluster.startAgain();
    await Promise.all([ada, ben].map((person) => person.hearsOfServers(/Connected through node/)));
    await Promise.all([ada.reload(), ben.reload()]);
    await Promise.all([ada.seesOnline(2), ben.seesOnline(2)]);
    await Promise.all([ada.isConnectedTo(1), ben.isConnectedTo(1)]);
    await Promise.all([ada.reads(texts.answer), ben.reads(texts.before)]);
    await ben.say(later);
    await ada.reads(later);
  });
  await test.step('a new device signs in with one prompt and receives the history from the other device', async () => {
    await ben.leave();
    const adaElsewhere = await test.person('ada elsewhere');
    await ada.passkeys.copyTo(adaElsewhere.passkeys);
    const { passkeys } = adaElsewhere;
    await adaElsewhere.signIn(cluster.origin);
    await Promise.all([...Object.values(texts), later].map((text) => adaElsewhere.reads(text)));
    assert.equal(passkeys.prompts, 1);
    const saved = await adaElsewhere.save(names.file, TRANSFER_TIMEOUT_MS);
    assert.equal(await digest(saved), await digest(path), 'the file arrived too');
  });
  await test.step('no name, message or file name went to a server, its disk or its log', () => {
    return assertNoCanarySent(test, [...Object.values(names), ...Object.values(texts), later]);
  });
}
