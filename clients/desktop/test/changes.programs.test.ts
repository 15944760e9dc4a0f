// The commands that change pools and the account, with a real node, an agent and real WebRTC connections.

import { existsSync, globSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileOf } from '@rockpool/client-core/testing';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { TestNode } from '../testing/index.ts';
import { linkAgent } from './kit/link-agent.ts';
import { runHere } from './kit/run-here.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const dir = shortDirectory(t);
const node = await TestNode.start(join(dir, 'server'));
const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
await ada.rockpool.renameMe('Ada', 200);
const agent = await linkAgent(join(dir, 'agent'), ada);
const people: TestPerson[] = [ada];

t.teardown(async () => {
  await agent.end('SIGTERM');
  await stopForGood(people);
  await node.stop();
});

const run = async (...args: string[]) => {
  const { code, out, errors } = await runHere(agent.data, args);
  if (code !== 0) throw new Error(`${args.join(' ')}: ${errors}`);
  return out + errors;
};

t.test('a pool is made, filled and emptied by commands', async (t) => {
  t.match(await run('pools'), /You have no pools yet/);
  t.match(await run('pools', 'new', 'Book club'), /The pool is ready/);
  await ada.until('it is there', ({ pools }) => pools[0]?.name === 'Book club');
  const { out: link } = await agent.run(['pools', 'invite', 'book', '--people', '2']);
  const [, fragment = ''] = link.trim().split('#');
  for (const name of ['Ben', 'Cem']) {
    const person = await TestPerson.create(join(dir, name), node.origin, fragment);
    people.push(person);
    await person.rockpool.renameMe(name, 100);
  }
  await ada.until('their names arrive', ({ pools }) => {
    const names = pools[0]?.members.map(({ name }) => name) ?? [];
    return names.includes('Ben') && names.includes('Cem');
  });
  await run('pools', 'invite', 'book');
  const shown = await run('pools', 'show', 'book');
  t.match(shown, /Ada +[0-9a-f]{8} +owner +you\n/);
  t.match(shown, /Ben +[0-9a-f]{8} +member/);
  t.match(shown, /open invite +people left +ends\n[0-9a-f]{8} +1 /);

  t.match(await run('pools', 'silence', 'book', 'ben'), /Ben only reads/);
  t.match(await run('pools', 'show', 'book'), /Ben +[0-9a-f]{8} +silenced/);
  await ada.rockpool.setRules(ada.rockpool.view().pools[0]?.id ?? '', { confirmations: 2 });
  t.match(await agent.event('setting', ({ key }) => key === 'confirmations'), {
    value: '2',
    from: { name: 'Ada' },
  });
  t.match(await run('pools', 'unsilence', 'book', 'ben'), /Ben is not silenced/);
  t.match(await run('pools', 'owner', 'book', 'ben'), /Ben can invite and remove people now/);
  t.match(await run('pools', 'member', 'book', 'ben'), /Ben can invite and remove nobody/);
  t.notMatch(await run('pools', 'show', 'book'), /open invite/, 'Ben knew them');
  await run('pools', 'invite', 'book');
  await people[2]?.rockpool.sendText(ada.rockpool.view().pools[0]?.id ?? '', 'spam');
  await agent.event('message', ({ text }) => text === 'spam');
  t.match(
    await run('pools', 'remove', 'book', 'cem', '--with-messages'),
    /Cem gets nothing new.*1 open invite was/,
  );
  t.match(await agent.event('retracted'), { from: { name: 'Cem' }, by: { name: 'Ada' } });
  await people[2]?.until('Cem is out', ({ pools }) => pools.length === 0);
  t.match(await run('pools', 'rename', 'book', 'Film club'), /Book club is now called Film club/);
  t.notMatch(await run('pools', 'show', 'film'), /open invite|Cem/);

  const other = await ada.rockpool.createPool('Chess');
  const invite = await ada.rockpool.invite(other.ok ? other.value.poolId : '');
  const chess = invite.ok ? invite.value.link : '';
  t.match(await people[1]?.rockpool.acceptInvite(chess.split('#')[1]), { ok: true });
  const elsewhere = chess.replace('localhost', 'pool.localhost');
  t.match(await agent.run(['pools', 'join', elsewhere]), { code: 1, errors: /LINK_ELSEWHERE/ });
  t.match(await run('pools', 'join', chess), /You are a member now/);
  const unknown = await agent.run(['pools', 'remove', 'film', 'Zoe']);
  t.match(unknown, { code: 1, errors: /"Zoe": there are Ben \([0-9a-f]{8}\)/ });
  t.match(await agent.run(['pools', 'remove', 'film']), { code: 2, errors: /takes POOL PERSON/ });
  t.match(await agent.run(['pools', 'invite', 'film', '--people', '0']), { code: 2 });
  t.match(await agent.run(['pools', 'invite', 'film', '--days', '31']), { code: 2 });
  const askedMs = Date.now();
  const long = await agent.run(['pools', 'invite', 'film', '--days', '30', '--json']);
  t.equal(Math.round((JSON.parse(long.out).expiryMs - askedMs) / 86_400_000), 30);
});

t.test('a text and a file go to one of the own devices, and come from there', async (t) => {
  await ada.rockpool.renameDevice('Laptop');
  await until(async () => (await run('devices')).includes('Laptop'));
  t.match(await run('say', 'a note', '--to', 'laptop'), /Sent to My devices.*\nLaptop has it\./);
  const path = join(dir, 'note.txt');
  await writeFile(path, 'a file');
  t.match(await run('send', path, '--to', 'desktop'), /note.txt is on Laptop\./);
  const { id = '' } = ada.rockpool.view().ownPool ?? {};
  await ada.rockpool.sendText(id, 'back');
  t.match(await agent.event('message', ({ text }) => text === 'back'), {
    pool: { id, name: 'My devices' },
  });
  await ada.rockpool.offerFile(id, fileOf('back.txt', new Uint8Array(3)));
  t.match(await run('receive', '--into', dir), /back\.txt/);
  t.notMatch(await run('pools', '--json'), /My devices|kept/);
  t.match(await run('pools', 'drop', 'film'), /stay offline in Film club/);
  await ada.until('it knows', ({ pools }) => pools.some(({ isNotKept }) => isNotKept));
});

t.test('leaving warns of what would be lost, and stops no script', async (t) => {
  await run('pools', 'new', 'Choir');
  const { out: link } = await runHere(agent.data, ['pools', 'invite', 'choir']);
  const dan = await TestPerson.create(
    join(dir, 'dan'),
    node.origin,
    link.trim().split('#')[1] ?? '',
  );
  await stopForGood([dan]);
  const choir = () => ada.rockpool.view().pools.find(({ name }) => name === 'Choir');
  await ada.until('Dan has joined', () => choir()?.members.length === 2);
  const { id = '', members = [] } = choir() ?? {};
  await ada.rockpool.setRole(id, members.find(({ isMe }) => !isMe)?.userId ?? '', 'owner');
  await ada.rockpool.sendText(id, 'the unsent words');
  await agent.event('message', ({ text }) => text === 'the unsent words');
  const leave = ['pools', 'leave', 'choir'];
  const stayed = await runHere(agent.data, leave, { isTyped: true, input: [Buffer.from('\n')] });
  t.match(stayed, { code: 1, errors: /^1 message of yours is with nobody else/ });
  t.match(await run('pools'), /Choir/);
  const isOnDisk = () =>
    globSync(join(agent.data, '**/*.{log,ldb}')).some(
      (path) => existsSync(path) && readFileSync(path).includes('unsent words'),
    );
  t.ok(isOnDisk());
  t.match(await run(...leave, '--yes'), /will be lost\.\nYou have left Choir/);
  await until(() => !isOnDisk());
});

t.test('a device is renamed, and a lost one removed with a passkey elsewhere', async (t) => {
  t.match(await run('devices', 'rename', 'Attic'), /now called Attic/);
  await ada.until('the list has it', ({ me }) => me?.devices.length === 2);
  const devices = await run('devices');
  t.match(devices, /Attic +[0-9a-f]{8} +\S.* this device\n/);
  t.match(devices, /1 passkey and no paper key\./);
  const own = await agent.run(['devices', 'remove', 'Attic']);
  t.match(own, { code: 2, errors: /--sign-out/ });

  const other = await linkAgent(join(dir, 'lost'), ada);
  t.teardown(() => other.end('SIGTERM'));
  await other.run(['devices', 'rename', 'Lost laptop']);
  await until(async () => (await run('devices')).includes('Lost laptop'));
  const waiting = Promise.withResolvers<string>();
  const removal = agent.run(['devices', 'remove', 'lost'], {
    onErrors: (errors) => errors.includes('Waiting until') && waiting.resolve(errors),
  });
  const [, lost = ''] = /#account=([0-9a-f]{64})\n/.exec(await waiting.promise) ?? [];
  t.match(await ada.rockpool.shutOutDevice(lost), { ok: true });
  t.match(await removal, { code: 0, errors: /Lost laptop is removed/ });
});
