// Runs of records that count by their last signature, and what becomes of an invalid one inside them.
import assert from 'node:assert';
import { mock } from 'node:test';
import type { WireRecord } from '@rockpool/protocol';
import t from 'tap';
import { threeApart, visit } from '../../testing/apart.ts';
import type { TestClient, TestDevice } from '../../testing/test-client.ts';

const TEXTS = Array.from({ length: 40 }, (_, at) => `wave ${at}`);
const SPOILED = 20;
const BEFORE = TEXTS.slice(0, SPOILED);

async function write(client: TestClient, texts: readonly string[]) {
  for (const text of texts) await client.sendText(text);
  const { logs } = client.openPool;
  const all = await client.world.time.settled(logs.reader.read(logs.ownKeys[0] ?? '', 0, Infinity));
  return all.slice(-texts.length);
}

/** `a` has written the texts while the mailbox was down, and nobody has them. */
async function written() {
  const three = await threeApart();
  const backup = three.a.copy();
  three.mailbox.state = 'down';
  const records = await visit(three.a, (client) => write(client, TEXTS));
  return { ...three, backup, records, wires: records.map(({ wire }) => wire) };
}

function spoil(wires: readonly WireRecord[], place = SPOILED): readonly WireRecord[] {
  return wires.map((wire, at) =>
    at === place ? { ...wire, record: new Uint8Array(wire.record).fill(7, -8) } : wire,
  );
}

function receive({ world, openPool }: TestClient, wires: readonly WireRecord[]) {
  return world.time.settled(openPool.peers.sync.receive(wires, () => true));
}

/** `b` has stored all texts, one of them with an invalid signature, and was closed. */
async function withSpoiled() {
  const all = await written();
  const { stored } = await visit(all.b, (client) => receive(client, spoil(all.wires)));
  assert.equal(stored.length, TEXTS.length);
  return all;
}

/** Counts how often the device verifies a signature of these records from now on, and how often any signature is invalid. */
function countChecks(place: TestDevice, wires: readonly WireRecord[]) {
  const counts = { verified: 0, invalid: 0 };
  const platformOf = place.platform.bind(place);
  place.platform = (...args) => {
    const platform = platformOf(...args);
    const verifyP256: typeof platform.crypto.verifyP256 = async (point, input, signature) => {
      const isValid = await platform.crypto.verifyP256(point, input, signature);
      if (wires.some(({ record }) => Buffer.from(signature).equals(record.slice(-64))))
        counts.verified++;
      if (!isValid) counts.invalid++;
      return isValid;
    };
    return { ...platform, crypto: { ...platform.crypto, verifyP256 } };
  };
  return counts;
}

/** The texts of the first device after it has been online with the second for two minutes. */
function meet(one: TestDevice, other: TestDevice) {
  return visit(one, (client) =>
    visit(other, () => one.world.time.pass(120_000).then(() => client.texts)),
  );
}

t.test("[CLI-40] one signature counts for an author's run in the mailbox", async (t) => {
  const { mailbox, a, b, wires } = await written();
  mailbox.state = 'up';
  await visit(a);
  const counts = countChecks(b, wires);
  t.same(await visit(b, ({ texts }) => texts), TEXTS);
  t.equal(counts.verified, 1);
});

t.test(
  '[CLI-40] the others are verified once when they are passed on, and by whoever gets them',
  async (t) => {
    const { a, b, c, wires } = await written();
    const earlierC = c.copy();
    const [atB, atC] = [countChecks(b, wires), countChecks(c, wires)];
    t.same([await meet(b, a), atB.verified], [TEXTS, 1]);
    t.same([await meet(c, b), atB.verified, atC.verified], [TEXTS, 40, 40]);
    t.same([await meet(earlierC, b), atB.verified], [TEXTS, 40]);
  },
);

t.test('[CLI-40] a signature that a relay has spoiled is never stored', async (t) => {
  const { world, b, c, wires } = await written();
  await visit(b, (reader) =>
    visit(c, async (relay) => {
      for (const it of relay.engine.mesh.connections())
        it.send({ type: 'records', records: spoil(wires) });
      await world.time.pass(1_000);
      t.same(reader.texts, BEFORE);
    }),
  );
});

t.test("[CLI-40] another member's stream in the mailbox is verified one by one", async (t) => {
  const { world, mailbox, a, b, c, wires } = await written();
  await meet(b, a);
  mailbox.state = 'up';
  await visit(b, () => world.time.pass(120_000));
  const counts = countChecks(c, wires);
  t.same([await visit(c, ({ texts }) => texts), counts.verified], [TEXTS, 40]);
});

t.test('[CLI-40] an invalid last signature vouches for nothing', async (t) => {
  const { b, wires } = await written();
  const result = await visit(b, (client) => receive(client, spoil(spoil(wires), 39)));
  t.same([result.stored.length, result.missigned.length], [SPOILED, 2]);
});

t.test(
  '[CLI-40] a signature does not vouch across a record that is not its predecessor',
  async (t) => {
    const { b, backup, wires } = await written();
    const [other] = await visit(backup, (client) => write(client, ['forged']));
    assert(other);
    const result = await visit(b, (client) => receive(client, spoil(wires.with(0, other.wire), 0)));
    t.same([result.stored.length, result.missigned.length], [0, 1]);
  },
);

t.test('[CLI-40] a device gets no spoiled signature, and the log goes on', async (t) => {
  const { a, b, c, wires } = await withSpoiled();
  const counts = countChecks(c, wires);
  t.same(await meet(c, b), BEFORE);
  const again = await visit(b, (client) => receive(client, spoil(wires).slice(0, 30)));
  t.same([again.stored.length, again.missigned.length], [0, 1], 'it is not taken twice');
  await meet(b, a);
  t.same([await meet(c, b), counts.invalid], [TEXTS, 0]);
});

t.test('[CLI-40] no spoiled signature goes to the mailbox', async (t) => {
  const { world, mailbox, b, c, wires } = await withSpoiled();
  mailbox.state = 'up';
  await visit(b, () => world.time.pass(120_000));
  const counts = countChecks(c, wires);
  t.same([await visit(c, ({ texts }) => texts), counts.invalid], [BEFORE, 0]);
});

t.test('[CLI-40] no spoiled signature goes into an archive', async (t) => {
  const { world, b, wires } = await withSpoiled();
  await visit(b, async (client) => {
    const { files } = await client.succeeds(client.rockpool.exportPools());
    const pieces = [];
    for (const { content } of files)
      pieces.push(...(await world.time.settled(Array.fromAsync(content()))));
    const archive = Buffer.concat(pieces);
    t.equal(
      spoil(wires).findIndex(({ record }) => !archive.includes(Buffer.from(record))),
      SPOILED,
    );
  });
});

t.test('[CLI-40] no spoiled signature answers a question for a body', async (t) => {
  const { world, a, b, records } = await withSpoiled();
  await visit(b, (holder) =>
    visit(a, async (asker) => {
      const [toAsker] = holder.engine.mesh.connections();
      assert(toAsker);
      const sent = mock.method(toAsker, 'send').mock;
      const asked = records.slice(SPOILED - 1, SPOILED + 1);
      for (const it of asker.engine.mesh.connections())
        it.send({ type: 'bodies', ids: asked.map(({ id }) => id) });
      await world.time.pass(5_000);
      const answers = sent.calls.flatMap(({ arguments: [frame] }) =>
        frame.type === 'records' ? frame.records : [],
      );
      t.same(answers, [asked[0]?.wire]);
      t.same(holder.texts, TEXTS, 'the rest has come again');
    }),
  );
});

t.test('[CLI-40] no spoiled signature becomes a proof', async (t) => {
  const { b, backup } = await withSpoiled();
  const fork = await visit(backup, (client) => write(client, TEXTS));
  const wires = fork.slice(SPOILED, SPOILED + 1).map(({ wire }) => wire);
  const { contradicting } = await visit(b, (client) => receive(client, wires));
  t.same(
    contradicting.map(({ header }) => header.seq),
    [fork[SPOILED - 1]?.header.seq],
  );
});
