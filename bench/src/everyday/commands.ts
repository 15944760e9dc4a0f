// Times each command for devices, and each of its actions: the command's process and the agent together.
import { rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { deviceCommands } from '@rockpool/desktop/cli';
import { becomes } from '@rockpool/e2e';
import type { Sample } from '../harness/bench.ts';
import {
  inDays,
  type Member,
  newcomer,
  offeredFile,
  offeredFolder,
  POOL,
  SMALL_POOL,
  succeeded,
  USUAL,
} from './member.ts';
import { childrenMs, Stopwatch, settled } from './stopwatch.ts';

const UNTIMED = {
  agent: 'It never ends.',
  broadcast: 'It lasts as long as its film; the live bench measures it.',
  'devices add': 'It needs a terminal, and waits for a person.',
  'devices remove': 'It waits for a person with a passkey.',
  'devices passkeys': 'It waits for a person with a passkey.',
  'files show': 'It starts the file manager.',
  'pools dismiss': 'It needs a device that has broken the rules.',
  'folders give-up': 'It needs content that was lost.',
  ...Object.fromEntries(
    ['list', 'send', 'receive', 'on'].map((it) => [`nearby ${it}`, 'It would leave loopback.']),
  ),
};

/** As in `pools show`. The first argument of a command with actions is the choice of those. */
const DECLARED = deviceCommands.commands.flatMap(({ name, takes }) => {
  const [first = ''] = takes?.arguments ?? [];
  return /^[a-z]/.test(first) ? first.split('|').map((it) => `${name} ${it}`) : name;
});

/** Times a command, and resolves to its last line of JSON. */
type Run = (...args: readonly string[]) => Promise<Record<string, string>>;

export async function timeCommands(member: Member): Promise<Sample> {
  const watch = new Stopwatch('command', member.agentMs, childrenMs);
  const plain = (name: string, ...args: readonly string[]) =>
    watch.time(name, () => succeeded(member.agent, ...args));
  const run: Run = async (name = '', ...args) => {
    const action = `${name} ${args[0]}`;
    const all = [name, ...args, '--json', '--timeout', '120'];
    const out = await plain(DECLARED.includes(action) ? action : name, ...all);
    return JSON.parse(out.trim().split('\n').at(-1) || '{}');
  };
  // This fills the compile cache.
  await succeeded(member.agent, 'help');
  await settled(member.agentMs);
  await plain('help', 'help');
  await plain('open', 'open', '--print');
  await plain('status', 'status', '--agent');
  await plain('doctor', 'doctor', member.origin);
  for (const name of ['copy', 'paste', 'limits', 'relaying', 'devices']) await plain(name, name);
  await run('devices', 'rename', 'Laptop');
  await run('nearby', 'off');
  for (const steps of [messages, pools, files, archives, folders]) await steps(member, run);
  return watch.sample(DECLARED, UNTIMED);
}

async function messages({ oldWords }: Member, run: Run): Promise<void> {
  await run('messages');
  const { shortId: id = '' } = await run('say', 'See you at noon', '--to', POOL);
  await run('react', id, '👍');
  await run('edit', id, 'See you at one');
  await run('forward', id, '--to', SMALL_POOL);
  const { shortId: old = '' } = await run('search', oldWords(), '--from', POOL);
  await run('reply', old, 'That was long ago');
  await run('retract', id);
  const { shortId: poll = '' } = await run('polls', 'ask', 'When?', 'Now', 'Later', '--to', POOL);
  await run('polls', 'vote', poll, '1');
  for (const action of ['show', 'close']) await run('polls', action, poll);
  const { shortId: event = '' } = await run('events', 'plan', 'Race', inDays(9), '--to', POOL);
  await run('events', 'list', '--to', POOL);
  await run('events', 'answer', event, 'yes');
  for (const action of ['remind', 'cancel']) await run('events', action, event);
}

async function pools(member: Member, run: Run): Promise<void> {
  const { library, neighbour, ben } = member;
  await run('pools');
  const [first, second] = [basename(member.newPath('Choir')), basename(member.newPath('Tennis'))];
  await run('pools', 'new', first);
  await run('pools', 'rename', first, `${first} (new)`);
  for (const action of ['show', 'drop', 'keep', 'mailbox', 'backup'])
    await run('pools', action, POOL);
  await run('pools', 'invite', POOL);
  const { id: invite } = await library.invite(POOL, { until: inDays(20) });
  await run('pools', 'extend', POOL, invite, '--until', inDays(40));
  await run('pools', 'withdraw', POOL, invite);
  const person = await newcomer(member);
  await settled(member.agentMs);
  for (const action of ['silence', 'unsilence', 'owner', 'member', 'chat', 'remove'])
    await run('pools', action, POOL, person);
  await run('pools', 'app-pass', POOL);
  const { id: pass = '' } = await run('pools', 'app-passes');
  await run('pools', 'end-app-pass', pass);
  await succeeded(neighbour, 'pools', 'new', second);
  await run('pools', 'join', (await ben.invite(second)).link);
  await run('pools', 'leave', second, '--yes');
}

async function files(member: Member, run: Run): Promise<void> {
  const path = await member.newFile();
  const own = basename(path);
  await run('send', path, '--to', POOL);
  for (const action of ['list', 'history', 'cache']) await run('files', action);
  await run('files', 'link', own);
  const { id: link = '' } = await run('files', 'links');
  await run('files', 'unlink', link);
  await run('files', 'retract', own);
  const { shortId } = await offeredFile(member);
  await run('receive', '--from', SMALL_POOL, '--into', member.newPath('received'));
  await run('files', 'save', shortId, '--into', member.newPath('saved'));
  await run('files', 'delete', shortId, '--yes');
  for (const action of ['pause', 'get', 'keep']) await run('files', action, shortId);
}

async function archives({ newPath, scale }: Member, run: Run): Promise<void> {
  const [exported, chat] = [newPath('export'), `${newPath('chat')}.txt`];
  await run('export', exported);
  await run('import', exported);
  const lines = Array.from(
    { length: scale * USUAL.files },
    (_, at) => `20/01/2020, 10:00 - Zoë: ${at}\n`,
  );
  await writeFile(chat, lines.join(''));
  await run('import-chat', chat, '--to', SMALL_POOL, '--yes');
}

async function folders(member: Member, run: Run): Promise<void> {
  const path = await member.newFolder();
  const [own, file] = [basename(path), 'part-0/file-0'];
  await run('folders', 'share', path, '--to', SMALL_POOL);
  await run('folders', 'wait', own);
  await run('folders', 'list');
  for (const action of ['status', 'changes', 'pause', 'resume', 'scan', 'confirm'])
    await run('folders', action, own);
  await run('folders', 'set', own, '--bin', '2GB');
  await run('folders', 'move', own, member.newPath('moved'));
  for (const action of ['leave', 'end', 'bring-back']) await run('folders', action, own);
  const [offered, joined] = [await offeredFolder(member), member.newPath('joined')];
  await run('folders', 'join', offered, joined, '--on-demand');
  await run('folders', 'get', offered, 'part-0');
  await deleteAtNeighbour(member, offered, file);
  await run('folders', 'versions', offered);
  await run('folders', 'restore', offered, file);
  await member.library.folders.wait(offered);
  await run('folders', 'free', offered, 'part-0');
}

/** Afterwards the member's bin has the file. */
export async function deleteAtNeighbour({ ben, library }: Member, folder: string, file: string) {
  await rm(join((await ben.folders.status(folder)).folder.path ?? '', file));
  await ben.folders.scan(folder);
  await becomes(async () => (await library.folders.versions(folder)).length, 1);
}
