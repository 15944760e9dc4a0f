// What only the servers keep for somebody who has taken every default: a pool's backup, the person's key and notes, a
// welcome and a folder's bundle. The sample has no device, so all that the reader finds has come from there.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { choosePool } from '../browser/web-app.ts';
import { AgentDevice } from '../desktop/agent-device.ts';
import type { BrowserTest } from '../journey.ts';
import { Person } from '../person.ts';
import { RunningCluster } from '../servers/cluster.ts';
import { RELEASED, rockpoolWithClock, unpack } from './released-data.ts';
import { HARBOUR, MAILED_FILE, outputOf, PORT, repeatablePasskeySecrets, TEXTS } from './sample.ts';
import { shiftClock } from './shift-clock.ts';
import { pack } from './write-data.ts';

/** Mail has expired by then, and only the backup is left. */
const LATER_MS = 35 * 24 * 3_600_000;
/** A computer waits for further changes before it uploads a bundle. Only the writer waits for that, once for each release. */
const BUNDLE_UPLOADED_MS = 20_000;

const archiveOf = (commit: string) => join(RELEASED, commit, 'servers.tar.gz');
export const hasServersSample = (commit: string) => existsSync(archiveOf(commit));

export async function writeOnServers(test: BrowserTest, commit: string, directory: string) {
  {
    await using opened = new AsyncDisposableStack();
    const { cluster, arrive } = await start(test, directory, 0, opened);
    const desk = opened.adopt(await AgentDevice.create(), (it) => it.leave());
    const run = (...args: string[]) => outputOf(desk.agent.run(args));
    const ada = await arrive('ada');
    await ada.createAccount(await cluster.firstAdminLink(), 'Ada');
    await ada.createPool(HARBOUR);
    await desk.joinAccount(ada, 2);
    await ada.drop(MAILED_FILE.name, 'application/octet-stream', Buffer.from(MAILED_FILE.content));
    await ada.say(TEXTS.question);
    await desk.waitForMessage(TEXTS.question);
    const papers = join(desk.directory, 'Papers');
    await mkdir(papers);
    await writeFile(join(papers, 'plan.txt'), TEXTS.plan);
    await run('folders', 'share', papers, '--to', HARBOUR);
    const invite = await ada.invite();
    await choosePool(ada, 'My devices');
    await ada.page.getByRole('heading', { name: 'My devices' }).first().waitFor();
    await ada.say(TEXTS.note);
    await setTimeout(BUNDLE_UPLOADED_MS);
    const facts = { timeMs: Date.now(), invite, passkeys: await ada.passkeys.credentials() };
    await writeFile(join(directory, 'facts.json'), JSON.stringify(facts));
  }
  await pack(archiveOf(commit), directory, ['.']);
}

export async function openOnServers(test: BrowserTest, commit: string, directory: string) {
  /** Each step has its own copy, so that it finds nothing that this version has uploaded. */
  const step = (
    what: string,
    afterMs: number,
    run: (it: Person, invite: string) => Promise<void>,
  ) =>
    test.step(what, async () => {
      await using opened = new AsyncDisposableStack();
      const copy = await mkdtemp(join(directory, 'copy-'));
      await unpack(archiveOf(commit), copy);
      const facts = JSON.parse(await readFile(join(copy, 'facts.json'), 'utf8'));
      const offsetMs = facts.timeMs + afterMs - Date.now();
      const person = await (await start(test, copy, offsetMs, opened)).arrive('somebody');
      await person.passkeys.add(facts.passkeys);
      await run(person, facts.invite);
    });
  const signIn = async (ada: Person) => {
    await ada.signIn(`http://localhost:${PORT}`);
    await choosePool(ada, HARBOUR);
  };
  await step('a newcomer reads the welcome', 0, async (ben, invite) => {
    await ben.joinAsNewcomer(invite);
    await ben.reads(TEXTS.question);
  });
  await step("an empty browser reads the folder's parcel", 0, async (ada) => {
    await signIn(ada);
    await ada.press('Open folder');
    await ada.press('plan.txt');
    await ada.page.getByRole('dialog').getByText(TEXTS.plan).waitFor();
  });
  await step('an empty browser restores messages, files and notes', LATER_MS, async (ada) => {
    await signIn(ada);
    await ada.reads(TEXTS.question);
    assert.equal(await readFile(await ada.save(MAILED_FILE.name), 'utf8'), MAILED_FILE.content);
    await choosePool(ada, 'My devices');
    await ada.reads(TEXTS.note);
  });
}

async function start(
  { browser }: BrowserTest,
  directory: string,
  offsetMs: number,
  opened: AsyncDisposableStack,
) {
  const [dataDirectory, rockpool] = [join(directory, 'cluster'), rockpoolWithClock(offsetMs)];
  const cluster = await RunningCluster.start({
    nodes: 1,
    port: PORT,
    mailbox: true,
    dataDirectory,
    rockpool,
  });
  opened.defer(() => cluster.discard());
  const arrive = async (name: string) => {
    const context = opened.use(await browser.newContext());
    await context.addInitScript(shiftClock, offsetMs);
    await context.addInitScript(repeatablePasskeySecrets);
    return Person.in(context, name);
  };
  return { cluster, arrive };
}
