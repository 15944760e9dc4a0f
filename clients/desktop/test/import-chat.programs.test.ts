// Imports a WhatsApp chat with the command, and reads it on the device of another member.

import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openFolder } from '@rockpool/client-core';
import { readHistory } from '@rockpool/client-core/moving-in';
import { until } from '@rockpool/system/testing';
import { TextReader, Uint8ArrayReader, Uint8ArrayWriter, ZipWriter } from '@zip.js/zip.js';
import t from 'tap';
import { unwrap } from '../src/agent/request.ts';
import { TestNode } from '../testing/index.ts';
import { linkAgent } from './kit/link-agent.ts';
import { runHere } from './kit/run-here.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const dir = shortDirectory(t);
const node = await TestNode.start(join(dir, 'server'));
const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
await ada.rockpool.createPool('Choir');
const ben = await TestPerson.create(join(dir, 'ben'), node.origin, await ada.invite());
const agent = await linkAgent(join(dir, 'a'), ada);
await ada.rockpool.sendText(ada.poolId, 'hello');
await agent.event('message');
t.teardown(async () => {
  await stopForGood([ada, ben]);
  await agent.end('SIGTERM');
  await node.stop();
});

const PHOTO = randomBytes(700_000);
const writer = new ZipWriter(new Uint8ArrayWriter(), { useWebWorkers: false });
await writer.add('1-PHOTO.jpg', new Uint8ArrayReader(PHOTO), { level: 0 });
await writer.add(
  '_chat.txt',
  new TextReader('\u200e[02/03/2025, 09:00:00] +44 1: The hall \u200e<attached: 1-PHOTO.jpg>\r\n'),
);
const ZIP = Buffer.from(await writer.close());

async function importChat(content: Uint8Array, ...args: string[]) {
  const path = join(dir, 'Choir.zip');
  await writeFile(path, content);
  return runHere(agent.data, ['import-chat', path, '--to', 'choir', '--yes', ...args]);
}

const DATES = ['--dates', 'day-first', '--json'];
const filesOfBen = () => ben.rockpool.view().pools[0]?.files ?? [];

t.test('what is foreign, damaged or unclear is refused', async (t) => {
  const refusal = async (content: Uint8Array) =>
    (await importChat(content, ...DATES)).events.at(-1);
  t.match(await refusal(Buffer.from('Shopping\n')), { code: 'IMPORT_NO_CHAT' });
  t.match(await refusal(ZIP.subarray(0, 1000)), { code: 'IMPORT_DAMAGED' });
  t.match(await refusal(Buffer.from(ZIP).fill(0, 600_000, 600_100)), { code: 'IMPORT_DAMAGED' });
  t.match(await importChat(ZIP), { code: 2, errors: /day-first \(2025-03-02 .* month-first/ });
  t.match(await importChat(ZIP, ...DATES, '--rename', '+44=Ben'), { code: 2 });
  t.match((await importChat(ZIP, '--dates', 'month-first', '--preview')).out, /from 2025-02-03/);
});

t.test('without a terminal, an import needs --yes', async (t) => {
  const path = join(dir, 'Unasked.zip');
  await writeFile(path, ZIP);
  t.match(await runHere(agent.data, ['import-chat', path, '--to', 'choir', ...DATES]), {
    code: 1,
    events: [{ event: 'chatPreview' }, { code: 'CANNOT_ASK', message: /Import it into Choir/ }],
  });
});

t.test('another member gets the chat with its photo, once', async (t) => {
  const imported = () => importChat(ZIP, ...DATES, '--rename', '+44 1=Tenor');
  t.match((await imported()).events, [
    { event: 'chatPreview', messages: 1, files: 1, people: [{ name: '+44 1' }] },
    { event: 'chatImported', isEarlier: false },
  ]);
  t.match((await imported()).events.at(-1), { isEarlier: true });
  const complete = () => filesOfBen().filter(({ transfer }) => transfer.state === 'complete');
  await until(() => complete().length === 2);
  t.equal(filesOfBen().length, 2);
  const open = async (id = '') => unwrap(await ben.rockpool.openFile(ben.poolId, id));
  const history = await readHistory(await open(filesOfBen().find((it) => !it.folder)?.id));
  t.match(history?.messages, [{ author: 'Tenor', text: 'The hall', file: '1-PHOTO.jpg' }]);
  const [photo] = unwrap(await openFolder(await open(history?.folders[0])));
  t.ok(photo && PHOTO.equals(await photo.read(0, PHOTO.length)));
});

t.test('[FILE-25] an import is not unread, and its folders go with its last history', async (t) => {
  const pool = () => ben.rockpool.view().pools[0];
  await until(() => pool()?.entries.some(({ kind }) => kind === 'text'));
  t.equal(pool()?.unread, 1, 'only the greeting is unread');
  await importChat(ZIP, ...DATES, '--rename', '+44 1=Bass');
  const filesOfAda = () => ada.rockpool.view().pools[0]?.files ?? [];
  await until(() => filesOfAda().length === 3);
  const [first = '', second = ''] = filesOfAda().flatMap((it) => (it.folder ? [] : it.id));
  unwrap(await ada.rockpool.retract(ada.poolId, first));
  await until(() => !filesOfAda().some(({ id }) => id === first));
  t.equal(filesOfAda().length, 2, 'the second import keeps the folder');
  unwrap(await ada.rockpool.retract(ada.poolId, second));
  await until(() => !filesOfBen().some(({ folder }) => !folder));
  await until(() => filesOfBen().length === 0);
});
