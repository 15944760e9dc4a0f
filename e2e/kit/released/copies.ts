// The second copies of three machines, and what waits in a page: a standby mailbox, the operator's folder `pool-backups`, and an
// unsent text and photo. The sample lacks the active mailbox, so all that the reader finds has come from a copy.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { AgentProcess, runCommand } from '@rockpool/desktop/testing';
import type { BrowserContext } from 'playwright-core';
import { openProfile } from '../browser/browser.ts';
import { choosePool } from '../browser/web-app.ts';
import { AgentDevice } from '../desktop/agent-device.ts';
import { attachPhotos } from '../files/photos.ts';
import type { BrowserTest } from '../journey.ts';
import { Person } from '../person.ts';
import { RunningCluster } from '../servers/cluster.ts';
import { MixedCluster, NODES } from '../versions/mixed-cluster.ts';
import { Program } from '../versions/program.ts';
import { RELEASED, rockpoolWithClock, unpack } from './released-data.ts';
import { HARBOUR, outputOf, PORT, POST, TEXTS } from './sample.ts';
import { shiftClock } from './shift-clock.ts';
import { clearReserve, PROFILE_PARTS, pack } from './write-data.ts';

/** Devices and the mailbox wait for further changes before they copy. Only the writer waits for that, once for each release. */
const COPIED_MS = 30_000;
const PHOTO = 'IMG_1.jpg';

const archiveOf = (commit: string) => join(RELEASED, commit, 'copies.tar.gz');
export const hasCopiesSample = (commit: string) => existsSync(archiveOf(commit));

export async function writeCopies(test: BrowserTest, commit: string, directory: string) {
  const at = (path: string) => join(directory, path);
  await using opened = new AsyncDisposableStack();
  const cluster = await MixedCluster.start(await Program.current(), { port: PORT });
  opened.defer(() => cluster.discard());
  const ada = await Person.in(opened.use(await openProfile(at('profile'))), 'ada');
  const ben = await Person.in(opened.use(await test.browser.newContext()), 'ben');
  const laptop = opened.adopt(await AgentDevice.create(), (it) => it.leave());
  const desk = AgentDevice.in(directory, await AgentProcess.on(at('agent')));
  opened.defer(async () => void (await desk.stop()));
  const run = (...args: string[]) => outputOf(laptop.agent.run(args));

  await ada.createAccount(await cluster.firstAdminLink(), 'Ada');
  await ada.createPool(HARBOUR);
  const paperKey = await joinWithPaperKey(ben, await ada.invite());
  await laptop.joinAccount(ada, 2);
  await desk.joinAccount(ada, 3);
  await ben.say(TEXTS.question);
  await laptop.waitForMessage(TEXTS.question);
  await mkdir(at('Papers'));
  await writeFile(at('Papers/plan.txt'), TEXTS.plan);
  await run('folders', 'share', at('Papers'), '--to', HARBOUR);
  await writeFile(at('chat.txt'), `13/03/2025, 09:01 - Alto: ${TEXTS.imported}\n`);
  await run('import-chat', at('chat.txt'), '--to', HARBOUR, '--yes');
  await run('pools', 'new', POST, '--no-keep');
  await run('pools', 'mailbox', POST, 'on');
  await run('pools', 'backup', POST, 'off');
  await run('say', TEXTS.answer, '--to', POST);
  await desk.waitForMessage(TEXTS.answer);
  await desk.stop();
  await run('say', TEXTS.letter, '--to', POST);
  await setTimeout(COPIED_MS);
  await laptop.stop();
  await ben.leave();
  // The standbys stop first, or one of them would take over.
  for (const name of NODES.toReversed()) await cluster.stop(name);
  await leaveUnsent(ada);

  for (const name of NODES)
    await cp(cluster.dataOf(`node-${name}`), at(`cluster/node-${name}`), { recursive: true });
  await cp(cluster.dataOf('mailbox-3'), at('standby'), { recursive: true });
  await cp(join(cluster.backupsOf('1'), 'pool-backups'), at('pool-backups'), { recursive: true });
  const { id, choice } = JSON.parse(await readFile(at('standby/standby.json'), 'utf8'));
  assert.notEqual(choice.id, id, 'the mailbox of machine 3 is the active one');
  await writeFile(at('facts.json'), JSON.stringify({ timeMs: Date.now(), paperKey }));
  await clearReserve(at('profile'));
  const parts = ['facts.json', 'cluster', 'standby', 'pool-backups', 'agent'];
  await pack(archiveOf(commit), directory, [
    ...parts,
    ...PROFILE_PARTS.map((it) => `profile/${it}`),
  ]);
}

/** Resolves to the code of the paper key, which is the account's only way to sign in. */
async function joinWithPaperKey(person: Person, link: string): Promise<string> {
  await person.page.addInitScript(() => {
    navigator.credentials.create = () => Promise.reject(new DOMException('', 'NotAllowedError'));
  });
  await person.open(link);
  await person.submitName('Ben');
  await person.press('Join with a paper key');
  await person.press('Show the code');
  const code = await person.page.locator('.step .paper-code').textContent();
  await person.press('I have it on paper');
  await person.messageField.waitFor();
  return code ?? '';
}

/** Closes the browser after Send, while a photo waits for its preview and a text for the store. */
async function leaveUnsent(ada: Person): Promise<void> {
  await choosePool(ada, HARBOUR);
  await ada.page.evaluate(() => {
    OffscreenCanvas.prototype.convertToBlob = () => new Promise(() => {});
  });
  await attachPhotos(ada, { first: 1, count: 1, sidePixels: 400 });
  await ada.press('Send');
  await ada.list('Being sent').waitFor();
  await setTimeout(COPIED_MS / 10);
  await ada.page.evaluate(blockStore);
  await ada.say(TEXTS.unsent);
  await ada.page.waitForFunction(() => Object.keys(localStorage).join().includes('-unsent/'));
  await ada.leave();
}

/** Runs in the page. Opens a transaction that never ends, behind which all others wait. */
function blockStore(): Promise<void> {
  return new Promise((resolve) => {
    const opening = indexedDB.open('rockpool');
    opening.onsuccess = () => {
      const rows = opening.result.transaction('rows', 'readwrite').objectStore('rows');
      const read = () => {
        resolve();
        rows.get('account').onsuccess = read;
      };
      read();
    };
  });
}

interface Copy {
  at(path: string): string;
  readonly rockpool: readonly string[];
  readonly paperKey: string;
  /** Starts the nodes, and a mailbox on `cluster/mailbox`. */
  start(): Promise<unknown>;
  personIn(context: BrowserContext): Promise<Person>;
}

export async function openCopies(test: BrowserTest, commit: string, directory: string) {
  /** Each step has its own copy, so that it finds nothing that this version has uploaded. */
  const step = (what: string, run: (copy: Copy) => Promise<void>) =>
    test.step(what, async () => {
      await using opened = new AsyncDisposableStack();
      const copy = await mkdtemp(join(directory, 'copy-'));
      await unpack(archiveOf(commit), copy);
      const at = (path: string) => join(copy, path);
      const { timeMs, paperKey } = JSON.parse(await readFile(at('facts.json'), 'utf8'));
      const offsetMs = timeMs - Date.now();
      const rockpool = rockpoolWithClock(offsetMs);
      const options = { port: PORT, mailbox: true, dataDirectory: at('cluster'), rockpool };
      await run({
        ...{ at, rockpool, paperKey },
        start: async () => opened.adopt(await RunningCluster.start(options), (it) => it.discard()),
        async personIn(context) {
          await opened.use(context).addInitScript(shiftClock, offsetMs);
          const person = await Person.in(context, 'somebody');
          await person.open(`http://localhost:${PORT}`);
          return person;
        },
      });
    });
  const restoresEverything = async ({ personIn, paperKey }: Copy) => {
    const ben = await personIn(await test.browser.newContext());
    await ben.press('Use a paper key');
    await ben.page.getByRole('textbox', { name: 'Paper key' }).fill(paperKey);
    await ben.press('Make a new passkey');
    await ben.reads(TEXTS.question);
    await ben.press('Read the history');
    const history = ben.page.getByRole('region', { name: 'Imported messages' });
    await history.getByText(TEXTS.imported).waitFor();
    await ben.press('Close');
    await ben.press('Open folder');
    await ben.press('plan.txt');
    await ben.page.getByRole('dialog').getByText(TEXTS.plan).waitFor();
    await ben.leave();
  };

  await step('a standby has the backups and the mail', async (copy) => {
    await rename(copy.at('standby'), copy.at('cluster/mailbox'));
    await copy.start();
    await restoresEverything(copy);
    const agent = await AgentProcess.on(copy.at('agent'), [], copy.rockpool);
    agent.start();
    const letter = agent.event('message', ({ text }) => text === TEXTS.letter);
    await letter.finally(() => agent.end('SIGKILL'));
  });
  await step(
    "the operator's copy has the backups, and a page what it has not sent",
    async (copy) => {
      const { at, rockpool } = copy;
      await outputOf(runCommand(['verify', at('pool-backups')], { rockpool }));
      const restore = ['restore', at('pool-backups'), '--data', at('cluster/mailbox')];
      await outputOf(runCommand(restore, { rockpool }));
      await copy.start();
      await restoresEverything(copy);
      const ada = await copy.personIn(await openProfile(at('profile')));
      await choosePool(ada, HARBOUR);
      await ada.reads(TEXTS.unsent);
      await ada.previews(PHOTO);
    },
  );
}
