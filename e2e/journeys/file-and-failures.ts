import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { slowUploads } from '../kit/browser/brief-states.ts';
import { digest } from '../kit/files/digest.ts';
import { smallPicture } from '../kit/files/picture.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { fileDetailsSay } from '../kit/messages/message-actions.ts';
import { assertNoCanarySent } from '../kit/privacy/assert-no-canary-sent.ts';
import { canary } from '../kit/privacy/canary.ts';
import { webSocketBytes } from '../kit/servers/node-metrics.ts';
import { stunReturnsOurPort } from '../kit/servers/stun-request.ts';
import { stunUrls } from '../kit/servers/stun-urls.ts';

const FILE_BYTES = 32 * 1024 * 1024;
const EARLY_FILE_BYTES = 300_000;
const TRANSFER_TIMEOUT_MS = 90_000;
/** Enough for signals, presence and chain entries of three people. The file is thirty times as large. */
const SERVER_BYTES_MAX = 1_000_000;
const NODES = [1, 2, 3];
/** With this many clients, some would ask the killed node if the nodes did not share a port. */
const STUN_CLIENTS = 30;

// All that arrives must have come directly.
journey.use({ clusterOptions: { nodes: 3, mailbox: false } });

journey(
  'files are transferred directly, also while a node is killed, and remain after a reload',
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
  const names = { ada: canary('Ada'), pool: canary('Pool'), file: `${canary('file')}.bin` };
  const earlyName = `${canary('early')}.bin`;
  const pictureName = `${canary('picture')}.png`;
  const text = canary('before');
  const path = join(directory, names.file);
  const earlyPath = join(directory, earlyName);
  await writeFile(path, randomBytes(FILE_BYTES));
  await writeFile(earlyPath, randomBytes(EARLY_FILE_BYTES));
  const ada = await test.person('ada');
  const ben = await test.person('ben');
  const cam = await test.person('cam');

  await test.step('a file is shared before anybody else has joined', async () => {
    await ada.createAccount(await cluster.firstAdminLink());
    await ada.createPool(names.pool);
    await ada.rename(names.ada);
    await ada.attach(earlyPath);
    await fileDetailsSay(ada, earlyName, /On this device/);
  });
  await test.step('a new member receives the file', async () => {
    await ben.joinAsNewcomer(await ada.invite());
    const saved = await ben.save(earlyName, TRANSFER_TIMEOUT_MS);
    assert.equal(await digest(saved), await digest(earlyPath), 'the early file is whole');
    await Promise.all([ada.isConnectedTo(1), ben.isConnectedTo(1)]);
    await ada.say(text);
    await ben.reads(text);
  });
  await test.step('the other member sees a small picture without opening it', async () => {
    await ada.drop(pictureName, 'image/png', smallPicture());
    await Promise.all([ada.previews(pictureName), ben.previews(pictureName)]);
  });

  const home = await ada.homeNode();
  const survivors = NODES.filter((node) => node !== home);
  const pid = (await cluster.nodePids()).get(home) ?? 0;
  await test.step('32 MB are transferred while the sender’s node is killed', async () => {
    // Both may be connected to the node that is killed. Then the other nodes have not counted anything yet.
    const counted = await webSocketBytes(cluster.dataDirectory, NODES);
    assert.ok(counted > 0, 'the nodes count what goes through them');
    const before = await webSocketBytes(cluster.dataDirectory, survivors);
    const speedUp = await slowUploads(ada);
    await ada.attach(path);
    await ben.receives(names.file);
    await cluster.killNode(home);
    await ben.receives(names.file);
    await speedUp();
    const [saved] = await Promise.all([
      ben.save(names.file, TRANSFER_TIMEOUT_MS),
      stunAnswers(cluster.dataDirectory),
      // The node restarts by itself, and the page says so only for ten seconds.
      ada
        .hearsOfServers(new RegExp(`Node ${home} stopped; no action needed`))
        .then(() => ada.hearsOfServers(new RegExp(`Node ${home} is back`))),
    ]);
    assert.equal(await digest(saved), await digest(path), 'the file arrives bit for bit');
    await fileDetailsSay(ben, names.file, /direct from .* · 0 bytes through the server/);
    const through = (await webSocketBytes(cluster.dataDirectory, survivors)) - before;
    assert.ok(through < SERVER_BYTES_MAX, `${through} bytes went through the servers`);
  });
  await test.step('the node has restarted', () => cluster.nodeRestarted(home, pid));
  await test.step('a third person joins while another node is down', async () => {
    const link = await ada.invite();
    const release = await cluster.keepDown(survivors[0] ?? 0);
    try {
      await cam.joinAsNewcomer(link);
      await cam.isConnectedTo(2);
      await cam.reads(text);
    } finally {
      release();
    }
  });

  await test.step('messages and files remain after a reload', async () => {
    await Promise.all([ada.reload(), ben.reload()]);
    await Promise.all([ada.reads(text), ben.reads(text), ben.previews(pictureName)]);
    const saved = await ben.save(names.file, TRANSFER_TIMEOUT_MS);
    assert.equal(await digest(saved), await digest(path), 'the file is still whole');
    await Promise.all([ada.isConnectedTo(2), ben.isConnectedTo(2)]);
  });
  await test.step('no name, message or file name went to a server, its disk or its log', () => {
    return assertNoCanarySent(test, [...Object.values(names), earlyName, pictureName, text]);
  });
}

/**
 * The nodes of one machine share their STUN port, so a running node answers. Requests that the killed node had received are
 * lost, and clients repeat them.
 */
async function stunAnswers(dataDirectory: string): Promise<void> {
  const urls = await stunUrls(dataDirectory);
  assert.equal(urls.length, 1, 'one port for all');
  const port = Number(urls[0]?.split(':').at(-1));
  for (let client = 0; client < STUN_CLIENTS; client += 1) {
    assert.ok(await stunReturnsOurPort('127.0.0.1', port), 'STUN answers');
  }
}
