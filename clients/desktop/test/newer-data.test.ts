// An agent that meets data of a newer version says so in its output, its status and its JSON.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClientView, Platform } from '@rockpool/client-core';
import { FOLDER } from '@rockpool/client-core/folders';
import { type TestWorld, twoInAPool } from '@rockpool/client-core/testing';
import { encodeCbor, INSTALLER_SYSTEMS, WIRE_VERSION } from '@rockpool/protocol';
import { turnUntil, until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import type { PoolWarning } from '../src/agent/pool-warnings.ts';
import { runAgent } from '../src/agent/run-agent.ts';
import { joinedRow, stateOf } from '../src/features/shared-folders/folder-facts.ts';
import type { FolderTopic } from '../src/features/shared-folders/folder-topic.ts';
import { allFolderWarnings } from '../src/features/shared-folders/folder-warnings.ts';
import { folderLines } from '../src/features/shared-folders/folder-words.ts';
import { openDeviceStore, ROW_KIND } from '../src/platform/adapters/store.ts';
import { openDataDirectory } from '../src/platform/data-directory.ts';
import { savedServer } from '../src/platform/settings.ts';
import type { TestDevice } from './kit/folder-devices.ts';
import { holds, pair } from './kit/folder-pair.ts';
import { features } from './kit/request-handler.ts';
import { runHere } from './kit/run-here.ts';
import { shortDirectory } from './kit/short-directory.ts';

async function startAgent(t: Test, world: TestWorld, platform: Platform) {
  const warnings: PoolWarning[] = [];
  const ignore = () => {};
  const [dataDirectory, stop] = [shortDirectory(t), new AbortController()];
  let hasStarted = false;
  const running = runAgent({
    features,
    ...{ platform, dataDirectory, hideAddress: undefined, stop: stop.signal },
    screen: {
      ...{ linking: ignore, linked: ignore, signInEnded: ignore, update: ignore },
      confirmDigits: async () => undefined,
      status: () => {
        hasStarted = true;
      },
      warning: (warning) => warnings.push(warning),
    },
  });
  // The agent's control socket opens in real time, so the necessary virtual time is unknown.
  await turnUntil(() => world.time.pass(100).then(() => hasStarted));
  const end = () => {
    stop.abort();
    return running;
  };
  return { warnings, dataDirectory, stop: end };
}

t.test('a newer statement is reported once, and stays in the status', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await a.stop();
  await b.stop();
  const chainEntry = { envelope: encodeCbor({ v: 2 }), time: 1 };
  world.cluster.tamper = (frame) =>
    frame.type === 'chain' && frame.chain === 'pool'
      ? { ...frame, links: [...frame.links, chainEntry] }
      : frame;
  const { warnings, dataDirectory, stop } = await startAgent(t, world, placeB.platform());
  await world.time.until('warned', () => warnings.length > 0);
  await world.time.pass(5_000);
  t.equal(warnings.length, 1);
  t.match(warnings, [{ pool: { name: 'Harbour' }, message: /Update/, needsUpdate: true }]);
  t.match(await runHere(dataDirectory, ['status', '--agent']), {
    code: 1,
    out: /^Harbour: .*Update/m,
  });
  const { out } = await runHere(dataDirectory, ['status', '--agent', '--json']);
  t.match(JSON.parse(out), { needsUpdate: true, warnings: [/Update/] });
  await stop();
});

t.test(
  'a refused agent says so with the download, and its commands fail with a code',
  async (t) => {
    const { world, a, b, placeA, placeB } = await twoInAPool();
    await a.stop();
    await b.stop();
    for (const node of world.cluster.nodes) node.version = WIRE_VERSION + 1;
    const installers = INSTALLER_SYSTEMS.map((system) => ({ system, version: '9.0.0' }));
    const answer = Promise.resolve({ status: 200, body: encodeCbor({ installers }) });
    const http = { send: () => ({ answer, cancel() {} }) };
    const { dataDirectory, stop } = await startAgent(t, world, { ...placeB.platform(), http });
    const run = async (...args: string[]) => {
      let hasEnded = false;
      const running = runHere(dataDirectory, args).finally(() => {
        hasEnded = true;
      });
      await turnUntil(() => world.time.pass(100).then(() => hasEnded));
      return running;
    };
    await world.time.pass(5_000);
    t.match(await run('status', '--agent'), {
      code: 1,
      out: /too old for your servers.*Download: \S+\/installers\/rockpool.9\.0\.0/s,
    });
    const path = join(t.testdir({ 'tides.txt': 'high water' }), 'tides.txt');
    for (const args of [
      ['say', 'an alarm', '--confirm', '--to', 'Harbour'],
      ['send', path, '--to', 'Harbour'],
      ['pools', 'invite', 'Harbour'],
    ]) {
      t.match(await run(...args), { code: 1, errors: /CLIENT_OUTDATED/ }, args.join(' '));
    }
    const said = await run('say', 'written while refused', '--to', 'Harbour');
    t.match(said, { code: 0, errors: /CLIENT_OUTDATED/ }, 'a stored text is no failure');
    t.match(await run('messages'), { code: 0, out: /written while refused/ });
    await stop();

    for (const node of world.cluster.nodes) node.version = WIRE_VERSION;
    const [reader, updated] = [placeA.open(), placeB.open()];
    await reader.until(
      'it has come',
      () => reader.view.pools.length > 0 && reader.texts.length > 1,
    );
    t.same(reader.texts, ['an alarm', 'written while refused']);
    for (const client of [reader, updated]) await client.stop();
  },
);

t.test('a newer store or settings file is refused with the advice to update', async (t) => {
  const path = shortDirectory(t);
  const open = async () => openDeviceStore(await openDataDirectory(path), t.error);
  const store = await open();
  await store.rows(ROW_KIND.engine).write([['storeVersion', encodeCbor({ v: 2 })]]);
  await store.close();
  await t.rejects(open(), { code: 'AGENT_STORE_VERSION' });
  writeFileSync(join(path, 'agent.json'), '{"v":2}');
  await t.rejects(savedServer(path), { code: 'AGENT_STORE_VERSION' });
});

t.test('a folder with a newer or damaged index is refused, and nothing is lost', async (t) => {
  const { network, a, b } = await pair(t, { one: '1' });
  const prefix = `shared-folder/${b.folder.settings.id}/`;
  await b.stop();
  t.equal(new TextDecoder().decode(await b.store.get(`${prefix}version`)), '{"v":2}');
  const putBack = await b.backUpStore();
  for (const [key, row, code] of [
    ['version', '{"v":3}', 'AGENT_STORE_VERSION'],
    ['totals', '{"versions":1}', 'AGENT_STORE_DAMAGED'],
    ['generation', '{', 'AGENT_STORE_DAMAGED'],
  ] as const) {
    await b.store.write([[prefix + key, Buffer.from(row)]]);
    const before = await b.store.list('');
    await t.rejects(b.start(), { code });
    t.same(await b.store.list(''), before);
    await putBack();
  }
  await b.start();
  a.write('two', '2');
  network.connect(a, b);
  await holds(b, { one: '1', two: '2' });
  await b.folders.leave(b.folder);
  t.ok(await b.store.get(`${prefix}version`), 'the version stays with the index');
  await b.store.write([[`${prefix}version`, Buffer.from('{"v":3}')]]);
  await t.rejects(b.join(), { code: 'AGENT_STORE_VERSION' });
});

const viewOf = ({ folder }: TestDevice) =>
  ({ pools: [{ id: folder.settings.pool, name: 'Harbour' }] }) as unknown as ClientView;

t.test('a folder with a newer batch goes on, but is not up to date', async (t) => {
  const { a, b } = await pair(t, { one: '1' });
  const [topic, { ledger }] = [a.topic as FolderTopic, a.folder.context];
  const laterKind = ['pipe', [[1, 1]], 5, 0, new Uint8Array(0), 0];
  ledger.addBatch(await topic.sign(a.folder, encodeCbor([laterKind])), [
    { ...FOLDER, path: 'pipe', vector: [[1, 1]] },
  ]);
  ledger.touched.clear();
  a.write('two', '2');
  await holds(b, { one: '1', two: '2' });
  await until('it rests', () => stateOf(b.folders, b.folder) !== 'working');
  const row = joinedRow(viewOf(b), b.folders, b.folder);
  t.match(row, { state: 'incomplete', needsUpdate: true });
  t.match(folderLines([row]), /Update Rockpool/);
  t.match(allFolderWarnings(viewOf(b), b.folders), [{ message: /has changes/, needsUpdate: true }]);
});

t.test('a newer folder does not hide the other folders of its device', async (t) => {
  const { network, a, b } = await pair(t, { one: '1' });
  const { definition } = network;
  (a.topic as FolderTopic).deps.announce(encodeCbor([{ ...definition, quota: 1 }, definition]));
  a.write('two', '2');
  await holds(b, { one: '1', two: '2' });
  t.match(allFolderWarnings(viewOf(b), b.folders), [
    { message: /offers a shared folder/, needsUpdate: true },
  ]);
});
