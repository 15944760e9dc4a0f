import {
  decodePairingBody,
  decodePairingLink,
  encodePairingBody,
  encodePairingLink,
  type PairingBody,
} from '@rockpool/protocol';
import t from 'tap';
import { PAIRING_BODIES_MAX } from '../../src/identity/limits.ts';
import { PairingAttempt } from '../../src/identity/pairing/pairing-attempt.ts';
import type { NodeConnection } from '../../src/net/session/node-connection.ts';
import type { ClusterSocket } from '../../testing/fake-cluster.ts';
import { type TestClient, VirtualTime } from '../../testing/index.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';
import {
  addDeviceTo,
  pairUntilDigits,
  rewriteBodies,
  stepOf,
  waitForCode,
  withAccount,
} from '../../testing/two-devices.ts';

useRealCryptography(t);

type Place = Awaited<ReturnType<typeof withAccount>>;

/** The new device's socket before it authenticates. */
function freshSocket({ world }: Place): ClusterSocket {
  const socket = [...world.cluster.sockets].find(({ device }) => device === undefined);
  if (socket === undefined) throw new Error('no new device is connected');
  return socket;
}

function bothSaySame({ a, n }: Pick<Place, 'a' | 'n'>): void {
  a.rockpool.answerDigits(true);
  n.rockpool.answerDigits(true);
}

/** Opens the account's device with the new device's link, changed by `change`. */
async function scanned(place: Place, change: (text: string) => string = (text) => text) {
  const { world, a, n } = place;
  const account = world.device();
  const b = await addDeviceTo({ world, a }, account.open());
  await b.stop();
  const joining = n.rockpool.linkThisDevice();
  const { link } = await waitForCode(place, n);
  const fragment = `device=${change(link.slice(link.indexOf('=') + 1))}`;
  const again = account.open(fragment);
  await world.time.until('the link is read', () => {
    return again.view.arrival.kind === 'newDevice' && again.view.server.status === 'online';
  });
  return { again, joining };
}

/** The new device has signed and the other one is done, but the confirmation is lost. */
async function signedButNotTold(place: Place) {
  const { world, a, n } = place;
  const { joining, adding } = await pairUntilDigits(place);
  const fresh = freshSocket(place);
  world.cluster.tamper = (frame, to) => {
    if (to !== fresh || (frame.type !== 'passed' && frame.type !== 'parted')) return frame;
    const body = frame.type === 'passed' ? decodePairingBody(frame.body) : undefined;
    return body?.ok && body.value.step !== 'added' ? frame : undefined;
  };
  bothSaySame({ a, n });
  await a.succeeds(adding);
  world.cluster.tamper = (frame) => frame;
  return { joining };
}

t.test('a socket that breaks while the new device authenticates only delays it', async (t) => {
  const place = await withAccount();
  const { world, a, n } = place;
  const { joining, adding } = await pairUntilDigits(place);
  const fresh = freshSocket(place);
  world.cluster.tamper = (frame, to) => {
    if (to !== fresh || frame.type !== 'ok' || to.device === undefined) return frame;
    to.break();
    return undefined;
  };
  bothSaySame(place);
  await a.succeeds(adding);
  t.equal(await n.failureOf(joining), 'succeeded');
  t.equal(n.view.me?.userId, a.view.me?.userId);
});

t.test('a new device whose chain cannot be read at once retries', async (t) => {
  const place = await withAccount();
  const { world, a, n } = place;
  const { joining, adding } = await pairUntilDigits(place);
  const fresh = freshSocket(place);
  world.cluster.tamper = (frame, to) => {
    if (to !== fresh || frame.type !== 'chain') return frame;
    to.break();
    return undefined;
  };
  bothSaySame(place);
  await a.succeeds(adding);
  t.equal(await n.failureOf(joining), 'succeeded');
});

t.test('a new device that asks before the link is submitted waits for it', async (t) => {
  const place = await withAccount();
  const { world, a, n } = place;
  const { joining, adding } = await pairUntilDigits(place);
  const fresh = freshSocket(place);
  const { cluster } = world;
  const append = cluster.appendUser.bind(cluster);
  let refused = 0;
  cluster.appendUser = (envelope) => {
    if (refused++ > 0) return append(envelope);
    fresh.break();
    return { ok: false, code: 'CLUSTER_UNAVAILABLE', detail: 'no leader' };
  };
  bothSaySame(place);
  await a.succeeds(adding);
  t.equal(await n.failureOf(joining), 'succeeded');
  t.notMatch(n.view.notices, [{ tone: 'bad' }], 'asking is no trouble');
});

t.test('a new device that cancels after signing does not get the account', async (t) => {
  const place = await withAccount();
  const { n } = place;
  const { joining } = await signedButNotTold(place);
  n.rockpool.cancelLinking();
  t.equal(await n.failureOf(joining), 'LINK_CANCELLED');
  t.equal(n.view.stage, 'signedOut');
});

t.test('an account created by passkey during pairing is the only one on the device', async (t) => {
  const place = await withAccount();
  const { world, a } = place;
  const n = world.device().open(await a.inviteFragment());
  await place.n.stop();
  await world.time.until('it is online', () => n.view.server.status === 'online');
  const { joining } = await signedButNotTold({ world, a, n });
  await n.succeeds(n.rockpool.createAccount());
  t.equal(await n.failureOf(joining), 'LINK_CANCELLED');
  t.not(n.view.me?.userId, a.view.me?.userId);
  await world.time.until('both are in the pool', () => a.connectedDevices === 1);
});

t.test('pairing waits for a passkey prompt that is open', async (t) => {
  const { world, a } = await withAccount();
  const n = world.device().open(await a.inviteFragment());
  const creating = n.rockpool.createAccount();
  t.equal(await n.failureOf(n.rockpool.linkThisDevice()), 'LINK_CANCELLED');
  await n.succeeds(creating);
});

t.test('a device that was not added can retry at once', async (t) => {
  const place = await withAccount();
  const { world, a, n } = place;
  const { joining, adding } = await pairUntilDigits(place);
  world.cluster.tamper = (frame, to) => {
    const shortened = frame.type === 'chain' && to.owner === freshOwner && frame.links.length > 0;
    return shortened ? { ...frame, links: frame.links.slice(0, 1), more: 0 } : frame;
  };
  const freshOwner = freshSocket(place).owner;
  bothSaySame(place);
  await a.succeeds(adding);
  t.equal(await n.failureOf(joining), 'CHAIN_FORK', '[MEET-6] the chain must list the new device');
  t.equal(n.view.stage, 'signedOut');
  world.cluster.tamper = (frame) => frame;
  await addDeviceTo(place, n);
  t.equal(n.view.stage, 'signedIn');
});

t.test('[MEET-6] the chain must contain the head of the introduction at its seq', async (t) => {
  const place = await withAccount();
  const { world, a, n } = place;
  await addDeviceTo(place, world.device().open());
  rewriteBodies(world, (body) => {
    if (body.step !== 'introduce') return encodePairingBody(body);
    const { introduction } = body;
    const head = [0, new Uint8Array(32)] as const;
    return encodePairingBody({ ...body, introduction: { ...introduction, head } });
  });
  const { joining, adding } = await pairUntilDigits(place);
  bothSaySame(place);
  await a.succeeds(adding);
  t.equal(await n.failureOf(joining), 'CHAIN_FORK');
});

t.test('messages of a cancelled pairing do not reach the next one', async (t) => {
  const place = await withAccount();
  const { world, a, n } = place;
  const m = world.device().open();
  await world.time.until('it is online', () => m.view.server.status === 'online');
  const waiting = m.rockpool.linkThisDevice();
  const { code } = await waitForCode(place, m);
  const { joining, adding } = await pairUntilDigits(place);
  world.cluster.tamper = (frame) => {
    if (frame.type === 'parted') a.rockpool.cancelLinking();
    return frame;
  };
  n.rockpool.cancelLinking();
  const next = adding.then(() => a.rockpool.addDevice(code));
  t.equal(await n.failureOf(joining), 'LINK_CANCELLED');
  t.equal(await a.failureOf(adding), 'LINK_CANCELLED');
  world.cluster.tamper = (frame) => frame;
  await world.time.until(
    'both compare',
    () => stepOf(a) === 'comparing' && stepOf(m) === 'comparing',
  );
  bothSaySame({ a, n: m });
  t.equal(await a.failureOf(next), 'succeeded');
  await m.succeeds(waiting);
});

t.test(
  '[MEET-3] a mismatch of the digits can be reported late, and where no answer was asked for',
  async (t) => {
    const late = await withAccount();
    const first = await pairUntilDigits(late);
    late.n.rockpool.answerDigits(true);
    late.n.rockpool.answerDigits(false);
    t.equal(await late.n.failureOf(first.joining), 'LINK_DIGITS');
    t.equal(await late.a.failureOf(first.adding), 'LINK_DIGITS');

    const place = await withAccount();
    const { again, joining } = await scanned(place);
    const adding = again.rockpool.addDevice();
    const both: readonly TestClient[] = [again, place.n];
    await place.world.time.until('both compare', () =>
      both.every((each) => stepOf(each) === 'comparing'),
    );
    place.n.rockpool.answerDigits(false);
    t.equal(await place.n.failureOf(joining), 'LINK_DIGITS');
    t.equal(await again.failureOf(adding), 'LINK_DIGITS');
  },
);

t.test('[MEET-2] a scanned link pairs only with the device that showed it', async (t) => {
  const place = await withAccount();
  const { again, joining } = await scanned(place);
  rewriteBodies(place.world, (body) => {
    return encodePairingBody(
      body.step === 'commit' ? { ...body, commit: new Uint8Array(32) } : body,
    );
  });
  t.equal(await again.failureOf(again.rockpool.addDevice()), 'LINK_DIGITS');
  t.equal(await place.n.failureOf(joining), 'LINK_ENDED');
});

t.test('[MEET-2] a link of another realm is refused', async (t) => {
  const place = await withAccount();
  const { again, joining } = await scanned(place, (text) => {
    const link = decodePairingLink(text);
    if (!link.ok) throw new Error(link.detail);
    return encodePairingLink({ ...link.value, realm: new Uint8Array(32) });
  });
  t.equal(await again.failureOf(again.rockpool.addDevice()), 'LINK_UNKNOWN');
  t.equal(stepOf(place.n), 'waiting', 'nobody has come to it');
  place.n.rockpool.cancelLinking();
  await place.n.failureOf(joining);
});

t.test('[MEET-7] a message out of order or an invalid signature ends the pairing', async (t) => {
  for (const changed of ['announce', 'own'] as const) {
    const place = await withAccount();
    const { a, n, world } = place;
    rewriteBodies(world, (body: PairingBody) => {
      if (body.step !== changed) return encodePairingBody(body);
      if (body.step === 'announce') return encodePairingBody({ step: 'added' });
      return encodePairingBody({ step: 'own', sig: new Uint8Array(64) });
    });
    const joining = n.rockpool.linkThisDevice();
    const { code } = await waitForCode(place, n);
    const adding = a.rockpool.addDevice(code);
    if (changed === 'own') {
      await world.time.until('both compare', () => stepOf(a) === 'comparing');
      bothSaySame(place);
    }
    t.equal(await a.failureOf(adding), 'LINK_ENDED', changed);
    t.equal(await n.failureOf(joining), 'LINK_ENDED', changed);
  }
});

t.test('a device that sends too many messages is cut off', async (t) => {
  const attempt = new PairingAttempt({ clock: new VirtualTime(), changed: () => {} });
  const body = encodePairingBody({ step: 'added' });
  for (let i = 0; i <= PAIRING_BODIES_MAX; i++) attempt.onFrame({ type: 'passed', body });
  const untilMs = Number.MAX_SAFE_INTEGER;
  for (let i = 0; i < PAIRING_BODIES_MAX; i++) t.ok((await attempt.receive(untilMs, 'added')).ok);
  t.same(await attempt.receive(untilMs, 'added'), { ok: false, code: 'LINK_ENDED' });
});

t.test('a finished attempt removes its listener from the connection', async (t) => {
  const attempt = new PairingAttempt({ clock: new VirtualTime(), changed: () => {} });
  const ends = new Set<() => void>();
  const onEnded = (run: () => void) => {
    ends.add(run);
    return () => ends.delete(run);
  };
  attempt.bindTo({ onEnded, request: async () => 'closed' } as unknown as NodeConnection);
  t.equal(ends.size, 1);
  await attempt.leave();
  t.equal(ends.size, 0);
});
