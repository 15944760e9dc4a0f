// The agent with a simulated network and server: linking, news, and the requests of commands.

import { randomBytes } from 'node:crypto';
import type { LinkingView } from '@rockpool/client-core';
import { addDeviceTo, fileOf, TestWorld } from '@rockpool/client-core/testing';
import { turnUntil } from '@rockpool/system/testing';
import t from 'tap';
import type { AgentProgress } from '../src/agent/control-messages.ts';
import type { Caller } from '../src/agent/control-server.ts';
import { type PairingDialog, pairDevice } from '../src/agent/pair-device.ts';
import { EntryReport, type Update } from '../src/agent/report-entries.ts';
import { type AgentScreen, runAgent } from '../src/agent/run-agent.ts';
import { signOut } from '../src/agent/sign-out.ts';
import type { CompleteFile } from '../src/features/files/file-types.ts';
import { SavedFiles } from '../src/features/files/saved-files.ts';
import { RESERVE_BYTES } from '../src/platform/adapters/disk-reserve.ts';
import { failureOf } from '../src/platform/failure.ts';
import { features, handlerOf } from './kit/request-handler.ts';
import { shortDirectory } from './kit/short-directory.ts';

/** Ada with a pool, and a new device that is not linked to her account yet. */
async function adaAndDevice() {
  const world = new TestWorld();
  const ada = world.device().open(world.adminFragment);
  await ada.succeeds(ada.rockpool.createAccount());
  await ada.succeeds(ada.rockpool.createPool('Harbour'));
  const place = world.device();
  return { world, ada, place };
}

/** More messages than the engine loads before it shows a pool. */
const MESSAGES = 1_000;

const silentScreen: AgentScreen = {
  linking: () => {},
  confirmDigits: async () => undefined,
  linked: () => {},
  signInEnded: () => {},
  update: () => {},
  status: () => {},
};

const nobody: PairingDialog = { show: () => {}, confirmDigits: async () => undefined };

t.test('unused codes are replaced ten times at most', async (t) => {
  const { world, ada, place } = await adaAndDevice();
  const device = place.open();
  await world.time.until('online', () => device.view.server.status === 'online');
  const codes: string[] = [];
  const show = (step: LinkingView) => {
    if (step.step === 'waiting') codes.push(step.code);
  };
  const linking = pairDevice(device.rockpool, { ...nobody, show }).catch((error) => error);
  const error = await world.time.settled(linking, 60 * 60_000);
  t.equal(error.code, 'AGENT_LINK_UNUSED');
  t.equal(new Set(codes).size, 10);
  await device.stop();
  await ada.stop();
});

t.test('linking fails if the digits differ or nobody compares them', async (t) => {
  const { world, ada, place } = await adaAndDevice();
  const device = place.open();
  await world.time.until('online', () => device.view.server.status === 'online');
  for (const [same, code] of [
    [false, 'LINK_DIGITS'],
    [undefined, 'AGENT_LINK_UNANSWERED'],
  ] as const) {
    const show = (step: LinkingView) => {
      if (step.step === 'waiting') void ada.rockpool.addDevice(step.code);
    };
    const linking = pairDevice(device.rockpool, { show, confirmDigits: async () => same });
    const failed = await world.time.settled(linking.then(() => undefined, failureOf));
    t.equal(failed?.code, code);
    await world.time.until('linking has ended', () => ada.view.linking === undefined);
  }
  t.equal(device.view.stage, 'signedOut');
  await device.stop();
  await ada.stop();
});

t.test('the agent links itself, reports new entries but no earlier ones, and stops', async (t) => {
  const { world, ada, place } = await adaAndDevice();
  await ada.sendText('long ago');
  const stop = new AbortController();
  const updates: Update[] = [];
  const dataDirectory = shortDirectory(t);
  let [hasStatus, linked] = [false, false];
  const running = runAgent({
    features,
    platform: { ...place.platform(), deviceKind: 'desktop' },
    dataDirectory,
    hideAddress: undefined,
    stop: stop.signal,
    screen: {
      linking: (step) => {
        if (step.step === 'waiting') void ada.rockpool.addDevice(step.code);
        if (step.step === 'comparing') ada.rockpool.answerDigits(true);
      },
      confirmDigits: async () => true,
      linked: () => {
        linked = true;
      },
      signInEnded: () => {},
      update: (each) => void updates.push(each),
      status: () => {
        hasStatus = true;
      },
    },
  });
  // The agent's control socket opens in real time, so the necessary virtual time is unknown.
  await turnUntil(() => world.time.pass(100).then(() => hasStatus));
  await world.time.until('linked', () => linked);
  await world.time.until('connected', () => ada.connectedDevices === 1);
  await world.time.pass(2_000);
  await ada.sendText('hello');
  await ada.succeeds(ada.rockpool.offerFile(ada.pool.id, fileOf('a.bin', randomBytes(300_000))));
  await world.time.until('all news is reported', () => updates.length === 3);
  t.match(updates[0], { kind: 'entry', pool: { name: 'Harbour' }, entry: { text: 'hello' } });
  t.match(updates[1], { kind: 'entry', entry: { kind: 'file', name: 'a.bin' } });
  t.match(updates[2], { kind: 'received', entry: { name: 'a.bin' } });
  t.match(ada.pool.members[0]?.devices, [{}, { kind: 'desktop' }]);
  stop.abort();
  await running;
  await ada.stop();
});

t.test('an agent that reaches no server warns, and stops with the reason on day 90', async (t) => {
  const day = 24 * 3600 * 1000;
  const { world, ada, place } = await adaAndDevice();
  const first = place.open();
  await addDeviceTo({ world, a: ada }, first);
  await first.stop();
  const warnings = new Set<string | undefined>();
  let status = 'none';
  const running = runAgent({
    features,
    platform: { ...place.platform(), deviceKind: 'desktop' },
    dataDirectory: shortDirectory(t),
    hideAddress: undefined,
    stop: new AbortController().signal,
    screen: {
      ...silentScreen,
      status: ({ server, me }) => {
        status = server.status;
        warnings.add(me?.signInWarning);
      },
    },
  }).then(() => undefined, failureOf);
  await turnUntil(() => world.time.pass(100).then(() => status === 'online'));
  world.cluster.stopAll();
  world.time.jump(76 * day);
  await world.time.pass(day / 2);
  t.match([...warnings], [undefined, /could not renew its sign-in/]);
  world.time.jump(14 * day);
  const failure = await world.time.settled(running, day);
  t.match(failure, { code: 'AGENT_EXPIRED', message: /was signed out/ });
  await ada.stop();
});

t.test('after a restart the agent reports only the messages that it missed', async (t) => {
  const { world, ada, ben, place } = await benWithRequests();
  const sent = Array.from({ length: MESSAGES }, (_, at) => ada.sendText(`message ${at}`));
  await world.time.settled(Promise.all(sent));
  await world.time.until('all have arrived', () => ben.texts.length === sent.length);
  await ben.stop();
  await ada.sendText('missed');
  const report = new EntryReport(0, []);
  const updates: Update[] = [];
  const restarted = place.open();
  const update = () => void updates.push(...report.update(restarted.view));
  restarted.rockpool.subscribe(update);
  await world.time.until('the pool is open', () => restarted.view.pools.length === 1);
  update();
  await world.time.until('all are shown', () => restarted.texts.length === sent.length + 1);
  await world.time.pass(5_000);
  t.same(
    updates.map(({ entry }) => entry.kind === 'text' && entry.text),
    ['missed'],
  );
  await restarted.stop();
  await ada.stop();
});

t.test('the agent reports each new message once, also if it is too old for the view', async (t) => {
  const { world, ada, ben, place } = await benWithRequests();
  await ben.stop();
  const texts = Array.from({ length: 2_200 }, (_, at) => `message ${at}`);
  await world.time.settled(
    Promise.all(texts.map((text) => ada.rockpool.sendText(ada.pool.id, text))),
  );
  place.entriesShown = 20;
  const report = new EntryReport(0, []);
  const updates: Update[] = [];
  const restarted = place.open();
  restarted.rockpool.subscribe(() => void updates.push(...report.update(restarted.view)));
  await world.time.pass(10_000);
  const reported = updates.map(({ entry }) => entry.kind === 'text' && entry.text);
  t.equal(reported.sort().join(), texts.sort().join());
  await restarted.stop();
  await ada.stop();
});

type Device = Awaited<ReturnType<typeof adaAndDevice>>['ada'];

/** The texts that a program gets which follows this device from now on. */
function followedTexts(device: Device): readonly string[] {
  const [report, texts] = [new EntryReport(0, []), [] as string[]];
  report.update(device.view);
  device.rockpool.subscribe(() => {
    for (const { entry } of report.update(device.view))
      if (entry.kind === 'text') texts.push(entry.text);
  });
  return texts;
}

function hasText({ view }: Device, text: string): boolean {
  return view.pools.some(({ entries }) => entries.some((it) => 'text' in it && it.text === text));
}

t.test('history is no news, also after joining again and on a new device', async (t) => {
  const { world, ada, place } = await adaAndDevice();
  const arrives = (device: Device, text: string) =>
    world.time.until(`${text} arrives`, () => hasText(device, text));
  const write = async (text: string) => {
    await ada.sendText(text);
    await world.time.pass(1_000);
  };
  await write('before');
  const ben = place.open(await ada.inviteFragment());
  const texts = followedTexts(ben);
  await ben.succeeds(ben.rockpool.createAccount());
  await arrives(ben, 'before');
  await write('first');
  await arrives(ben, 'first');
  await ada.succeeds(ada.rockpool.endMembership(ada.pool.id, ben.view.me?.userId ?? ''));
  await world.time.until('he is out', () => ben.view.pools.length === 0);
  await write('between');
  await ben.succeeds(ben.rockpool.acceptInvite(await ada.inviteFragment()));
  await arrives(ben, 'between');
  await write('second');
  await arrives(ben, 'second');
  t.strictSame(texts, ['first', 'second']);
  const laptop = world.device().open();
  const onLaptop = followedTexts(laptop);
  await addDeviceTo({ world, a: ada }, laptop);
  await arrives(laptop, 'second');
  await write('third');
  await arrives(laptop, 'third');
  t.strictSame(onLaptop, ['third']);
  for (const it of [ada, ben, laptop]) await it.stop();
});

t.test(
  'what is written to a member whose agent is off is news, though it joins later',
  async (t) => {
    const { world, ada, ben, place, pool } = await benWithRequests();
    const user = ben.view.me?.userId ?? '';
    await ben.stop();
    await ada.succeeds(ada.rockpool.createPool('Trip'));
    const trip = ada.view.pools.find(({ name }) => name === 'Trip')?.id ?? '';
    await ada.succeeds(ada.rockpool.sendText(trip, 'before'));
    await world.time.pass(1_000);
    await ada.succeeds(ada.rockpool.addMember(trip, user));
    await ada.succeeds(ada.rockpool.sendText(trip, 'added'));
    const chat = await ada.succeeds(ada.rockpool.startChat(pool, user));
    await ada.succeeds(ada.rockpool.sendText(chat.poolId, 'private'));
    await world.time.pass(60_000);
    const restarted = place.open();
    const texts = followedTexts(restarted);
    const all = ['before', 'added', 'private'];
    await world.time.until('all arrive', () => all.every((it) => hasText(restarted, it)));
    t.strictSame(
      all.filter((it) => texts.includes(it)),
      ['added', 'private'],
    );
    for (const it of [ada, restarted]) await it.stop();
  },
);

/** A connected command that offers `content`, and the progress events that it gets. */
function command(content?: Uint8Array) {
  const gone = new AbortController();
  const progress: AgentProgress[] = [];
  const caller: Caller = {
    gone: gone.signal,
    sendProgress: (event) => void progress.push(event),
    read: async (offset, length) => (content ?? new Uint8Array(0)).slice(offset, offset + length),
  };
  return { caller, progress, disconnect: () => gone.abort(new Error('gone')) };
}

/** Ada and Ben in a pool; `handle` handles requests with Ben's device. */
async function benWithRequests() {
  const { world, ada } = await adaAndDevice();
  const place = world.device();
  const ben = place.open(await ada.inviteFragment());
  await ben.succeeds(ben.rockpool.createAccount());
  await world.time.until(
    'connected',
    () => ada.connectedDevices === 1 && ben.connectedDevices === 1,
  );
  const handle = await handlerOf(ben.rockpool, place, world.time);
  return { world, ada, ben, place, handle, pool: ben.pool.id };
}

t.test('a file is offered, and its delivery is reported', async (t) => {
  const { world, ada, ben, handle, pool } = await benWithRequests();
  const content = randomBytes(700_000);
  const send = command(content);
  const offer = {
    op: 'offer',
    pool,
    name: 'b.txt',
    size: content.length,
    mediaType: 'a/b',
  } as const;
  const offered = await world.time.settled(handle(offer, send.caller));
  const { entryId } = ('value' in offered ? offered.value : {}) as { entryId: string };
  const delivery = { op: 'delivery', pool, entries: [entryId] } as const;
  await world.time.settled(handle(delivery, send.caller));
  t.match(send.progress.at(-1), { name: 'b.txt', devices: 1, bytes: 700_000, online: 1 });
  await world.time.until('Ada has it', () => ada.files[0]?.transfer.state === 'complete');
  const sendEmpty = command();
  const emptyOffer = { ...offer, name: 'empty', size: 0 } as const;
  const second = await world.time.settled(handle(emptyOffer, sendEmpty.caller));
  const { entryId: id } = ('value' in second ? second.value : {}) as { entryId: string };
  await world.time.settled(handle({ ...delivery, entries: [id] }, sendEmpty.caller));
  t.match(sendEmpty.progress.at(-1), { devices: 1 }, 'an empty file is delivered too');
  const unknown = handle({ ...delivery, entries: ['x'] }, sendEmpty.caller);
  await t.rejects(world.time.settled(unknown), { code: 'ENTRY_UNKNOWN' });
  await ada.stop();
  await ben.stop();
});

t.test('only one command at a time gets a file, and no command after it is saved', async (t) => {
  const { world, ada, ben, place, handle, pool } = await benWithRequests();
  const content = randomBytes(300_000);
  await ada.succeeds(ada.rockpool.offerFile(ada.pool.id, fileOf('one', content)));
  await ben.succeeds(ben.rockpool.offerFile(pool, fileOf('own', randomBytes(10))));
  const next = async (receive = command(), wait = false) => {
    const answer = await world.time.settled(handle({ op: 'next', wait }, receive.caller));
    return ('value' in answer ? answer.value : null) as CompleteFile | null;
  };
  const first = command();
  const file = await next(first, true);
  t.match(file, { name: 'one', size: 300_000, pool: { name: 'Harbour' } });
  t.equal(await next(), null, 'another command gets neither this file nor the own one');
  first.disconnect();
  const again = await next();
  t.equal(again?.entry, file?.entry, 'the first command disconnected without saving it');
  const entry = again?.entry ?? '';
  const part = { op: 'slice', pool, entry, offset: 299_990, length: 100 } as const;
  const slice = await world.time.settled(handle(part, command().caller));
  t.same('slice' in slice && Buffer.from(slice.slice), content.subarray(299_990));
  await world.time.settled(handle({ op: 'saved', pool, entry }, command().caller));
  t.equal(await next(), null);
  const reopened = await SavedFiles.load(place.store);
  t.notOk(reopened.isAvailable(pool, entry), 'also after a restart');
  const waiting = command();
  const later = next(waiting, true);
  await ada.succeeds(ada.rockpool.offerFile(ada.pool.id, fileOf('two', randomBytes(10))));
  t.equal((await later)?.name, 'two');
  await ada.stop();
  await ben.stop();
});

t.test('a full disk is reported, and the file is downloaded after space was freed', async (t) => {
  const { world, ada, ben, place, handle } = await benWithRequests();
  place.blobs.bytesMax = 300_000;
  await ada.succeeds(ada.rockpool.offerFile(ada.pool.id, fileOf('big', randomBytes(900_000))));
  await world.time.until('failed', () => ben.files[0]?.transfer.state === 'failed');
  const request = { op: 'next', wait: true } as const;
  const full = handle(request, command().caller);
  await t.rejects(world.time.settled(full), { code: 'AGENT_DISK_FULL' });
  place.blobs.bytesMax = 10_000_000;
  const answer = await world.time.settled(handle(request, command().caller));
  t.match(answer, { value: { name: 'big' } });
  await ada.stop();
  await ben.stop();
});

t.test('requests fail while this device has no account', async (t) => {
  const { world, ada, place } = await adaAndDevice();
  const device = place.open();
  const handle = await handlerOf(device.rockpool, place, world.time);
  const request = handle({ op: 'pools' }, command().caller);
  await t.rejects(world.time.settled(request), { code: 'AGENT_NOT_LINKED' });
  await device.stop();
  await ada.stop();
});

t.test('an agent that was removed from the account stops, and can be signed out', async (t) => {
  const { world, ada, place } = await adaAndDevice();
  const first = place.open();
  await addDeviceTo({ world, a: ada }, first);
  const { deviceId } = first.view.me ?? {};
  await first.stop();
  t.equal(await world.time.settled(signOut(place.platform(), new AbortController().signal)), true);
  await ada.until('it is gone', () => ada.view.me?.devices.length === 1);
  t.not(ada.view.me?.deviceId, deviceId);
  let isReady = false;
  const running = runAgent({
    features,
    platform: { ...place.platform(), deviceKind: 'desktop' },
    dataDirectory: shortDirectory(t),
    hideAddress: undefined,
    stop: new AbortController().signal,
    screen: {
      ...silentScreen,
      status: () => {
        isReady = true;
      },
    },
  }).then(() => undefined, failureOf);
  await turnUntil(() => world.time.pass(100).then(() => isReady));
  t.match(await world.time.settled(running, 60_000), { code: 'AGENT_REMOVED' });
  t.equal(
    await world.time.settled(signOut(place.platform(), new AbortController().signal)),
    true,
    'known already',
  );
  world.cluster.stopAll();
  const offline = world.time.settled(
    signOut(place.platform(), new AbortController().signal),
    60_000,
  );
  t.equal(await offline, false);
  await ada.stop();
});

t.test('a file that does not fit is named, takes no space, and holds up no other', async (t) => {
  const { world, ada, ben, place, handle } = await benWithRequests();
  place.blobs.spaceBytes = RESERVE_BYTES + 500_000;
  await ada.succeeds(ada.rockpool.offerFile(ada.pool.id, fileOf('big', randomBytes(900_000))));
  await ada.succeeds(ada.rockpool.offerFile(ada.pool.id, fileOf('small', randomBytes(10))));
  await world.time.pass(2_000);
  const { caller } = command();
  const next = () => world.time.settled(handle({ op: 'next', wait: false, isOnce: true }, caller));
  t.match(await next(), { value: { name: 'small' } });
  await t.rejects(next(), { code: 'AGENT_DISK_FULL', detail: 'big (900 KB) does not fit.' });
  t.equal(ben.files[0]?.transfer.bytesHeld, 0);
  await ada.stop();
  await ben.stop();
});
