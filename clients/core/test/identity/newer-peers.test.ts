// Pairing and hand-over agree on no level, so a device learns only from a message that the other one is newer.

import { type Bytes, encodeCbor, utf8 } from '@rockpool/protocol';
import { decodeHandOverStep } from '@rockpool/protocol/live';
import t from 'tap';
import { decodeDeviceAdd } from '../../src/identity/pairing/device-add-statement.ts';
import { takeOver } from '../../src/index.ts';
import { twoInAPool } from '../../testing/index.ts';
import { rewriteBodies, stepOf, waitForCode, withAccount } from '../../testing/two-devices.ts';

const UPDATE = { ok: false, error: { code: 'UPDATE_NEEDED', remedy: /^Update/ } };
const HANDED = { kind: 'text', value: 'the door code is 4711' } as const;
const AGREEING = { confirm: () => true };

/** Both people confirm the digits, if they get that far. */
async function pair(place: Awaited<ReturnType<typeof withAccount>>) {
  const { world, a, n } = place;
  const joining = n.rockpool.linkThisDevice();
  const adding = a.rockpool.addDevice((await waitForCode(place, n)).code);
  await world.time.pass(1_000);
  for (const client of [a, n]) {
    if (stepOf(client) === 'comparing') client.rockpool.answerDigits(true);
  }
  return { adding: await world.time.settled(adding), joining: await world.time.settled(joining) };
}

const PAIRING_READERS = {
  commit: 'adding',
  introduce: 'joining',
  announce: 'adding',
  statement: 'joining',
  own: 'adding',
} as const;

for (const [step, reader] of Object.entries(PAIRING_READERS)) {
  t.test(`pairing asks for an update at a newer ${step}`, async (t) => {
    const place = await withAccount();
    rewriteBodies(place.world, (body) => encodeCbor(body.step === step ? { ...body, v: 2 } : body));
    t.match((await pair(place))[reader], UPDATE);
    t.equal(place.n.view.stage, 'signedOut');
  });
}

t.test('a new device signs no newer statement, and asks for an update', async (t) => {
  const place = await withAccount();
  const newer = (chainEntry: Bytes) => {
    const read = decodeDeviceAdd(chainEntry);
    return read.ok ? encodeCbor({ ...read.value, quota: 1 }) : chainEntry;
  };
  const steps: string[] = [];
  rewriteBodies(place.world, (body) => {
    steps.push(body.step);
    return encodeCbor(body.step === 'statement' ? { ...body, link: newer(body.link) } : body);
  });
  t.match((await pair(place)).joining, UPDATE);
  t.equal(steps.at(-1), 'statement');
});

t.test('a new device asks for an update if the account has a newer statement', async (t) => {
  const place = await withAccount();
  const { cluster } = place.world;
  const fresh = [...cluster.sockets].find(({ device }) => device === undefined);
  const chainEntry = { envelope: encodeCbor({ v: 2 }), time: 1 };
  cluster.tamper = (frame, to) =>
    to === fresh && frame.type === 'chain'
      ? { ...frame, links: frame.links.toSpliced(1, 0, chainEntry) }
      : frame;
  t.match((await pair(place)).joining, UPDATE);
});

t.test('a device that cannot read its account asks for an update, and adds none', async (t) => {
  const place = await withAccount();
  const { world, a, n } = place;
  const chainEntry = { envelope: encodeCbor({ v: 2 }), time: 1 };
  world.cluster.tamper = (frame) =>
    frame.type === 'chain' ? { ...frame, links: [...frame.links, chainEntry] } : frame;
  void n.rockpool.linkThisDevice();
  const { code } = await waitForCode(place, n);
  t.match(await world.time.settled(a.rockpool.addDevice(code)), UPDATE);
});

t.test('damage in a pairing is not taken for a newer version', async (t) => {
  const place = await withAccount();
  rewriteBodies(place.world, (body) =>
    encodeCbor(body.step === 'statement' ? { ...body, link: Uint8Array.of(1) } : body),
  );
  t.match((await pair(place)).joining, { error: { code: 'LINK_ENDED' } });
});

async function handOverIn({ world, a }: Awaited<ReturnType<typeof twoInAPool>>) {
  const { code, done } = await a.succeeds(a.rockpool.handOver(HANDED, AGREEING));
  const receiver = await world.time.settled(takeOver(world.device().platform(), code, AGREEING));
  return { receiver, sender: await world.time.settled(done()) };
}

const HAND_OVER_READERS = {
  commit: 'receiver',
  key: 'sender',
  reveal: 'receiver',
  yes: 'sender',
  sealed: 'receiver',
  done: 'sender',
} as const;

for (const [step, reader] of Object.entries(HAND_OVER_READERS)) {
  t.test(`a hand-over asks for an update at a newer ${step}`, async (t) => {
    const place = await twoInAPool();
    place.world.cluster.tamper = (frame) => {
      const read = frame.type === 'passed' ? decodeHandOverStep(frame.body) : undefined;
      if (!read?.ok || read.value.step !== step) return frame;
      return { type: 'passed', body: encodeCbor({ ...read.value, further: 1 }) };
    };
    t.match((await handOverIn(place))[reader], UPDATE);
  });
}

t.test('a hand-over asks for an update at a newer kind of content', async (t) => {
  const place = await twoInAPool();
  const { crypto } = place.a.engine.platform;
  const newer = encodeCbor({ salt: new Uint8Array(32), kind: 'contact', value: utf8('Ada') });
  Object.assign(place.a.engine.platform, {
    crypto: {
      ...crypto,
      encrypt: (key: Bytes, _: Bytes, info: Bytes) =>
        place.world.time.track(crypto.encrypt(key, newer, info)),
    },
  });
  t.match((await handOverIn(place)).receiver, UPDATE);
});
