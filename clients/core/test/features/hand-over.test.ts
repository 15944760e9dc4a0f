// A member hands a text to a page without an account, through nodes that may lie.
import { encodeCbor, utf8 } from '@rockpool/protocol';
import { decodeHandOverStep, type HandOverStep } from '@rockpool/protocol/live';
import t from 'tap';
import { takeOver } from '../../src/index.ts';
import { twoInAPool } from '../../testing/index.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

const HANDED = { kind: 'text', value: 'the door code is 4711' } as const;

async function begin(answers: { sender?: boolean; receiver?: boolean } = {}) {
  const { world, a } = await twoInAPool();
  const checks: string[] = [];
  const events = (answer = true) => ({
    confirm: (check: string) => checks.push(check) > 0 && answer,
  });
  const { code, done } = await a.succeeds(a.rockpool.handOver(HANDED, events(answers.sender)));
  const passed: HandOverStep[] = [];
  const change = (how: (step: HandOverStep) => HandOverStep = (step) => step) => {
    world.cluster.tamper = (frame) => {
      const read = frame.type === 'passed' ? decodeHandOverStep(frame.body) : undefined;
      if (!read?.ok) return frame;
      passed.push(read.value);
      return { type: 'passed', body: encodeCbor(how(read.value)) };
    };
  };
  change();
  const take = (typed = code) =>
    world.time.settled(takeOver(world.device().platform(), typed, events(answers.receiver)));
  return {
    world,
    a,
    checks,
    passed,
    change,
    take,
    done: () => world.time.settled(done(), 200_000),
  };
}

t.test('[NEAR-6] the text arrives once, and no node can read it', async (t) => {
  const { a, checks, passed, take, done } = await begin();
  t.equal(
    await a.failureOf(a.rockpool.handOver(HANDED, { confirm: () => true })),
    'NEARBY_RUNNING',
  );
  t.match(await take('999999'), { error: { code: 'NEARBY_CODE_UNKNOWN' } });
  t.same(await take(), { ok: true, value: HANDED });
  t.equal((await done()).ok, true);
  t.same(checks, [checks[0], checks[0]]);
  t.notOk(Buffer.from(encodeCbor(passed)).includes('4711'));
  t.match(await take(), { error: { code: 'NEARBY_CODE_UNKNOWN' } });
});

for (const side of ['sender', 'receiver'] as const) {
  t.test(`[NEAR-6] nothing leaves if the ${side} says no`, async (t) => {
    const { passed, take, done } = await begin({ [side]: false });
    const no = { error: { code: 'NEARBY_SAID_NO' } };
    t.match([await take(), await done()], [no, no]);
    t.notOk(passed.some(({ step }) => step === 'sealed'));
  });
}

t.test('[NEAR-6] a node that puts in its own key makes the check numbers differ', async (t) => {
  const { world, checks, change, take } = await begin();
  const { ecdh: key } = await world.time.settled(world.device().platform().keys.create('node'));
  change((step) => (step.step === 'key' ? { ...step, key } : step));
  t.equal((await take()).ok, false);
  t.equal(new Set(checks).size, 2);
});

t.test('[NEAR-6] a node cannot seal a text of its own after the check', async (t) => {
  const { world, a, passed, take } = await begin();
  const { crypto } = a.engine.platform;
  const forged = encodeCbor({ salt: new Uint8Array(32), kind: 'text', value: utf8('pay me') });
  const encrypt = crypto.encrypt.bind(crypto);
  Object.assign(a.engine.platform, {
    crypto: {
      encrypt: (key: Uint8Array, _: unknown, info: Uint8Array) => encrypt(key, forged, info),
    },
  });
  t.match(await take(), { error: { code: 'NEARBY_LEFT' } });
  await world.time.pass(100);
  t.same(
    passed.map(({ step }) => step),
    ['commit', 'key', 'reveal', 'yes', 'sealed'],
  );
});

t.test('a code that nobody enters ends, and another one can be made', async (t) => {
  const { a, done } = await begin();
  t.match(await done(), { error: { code: 'NEARBY_TIME_OVER' } });
  const events = { confirm: () => true };
  const tooLong = { kind: 'text', value: 'ü'.repeat(3_501) } as const;
  t.equal(await a.failureOf(a.rockpool.handOver(tooLong, events)), 'NEARBY_TEXT_SIZE');
  t.match(await a.succeeds(a.rockpool.handOver(HANDED, events)), { code: /^\d{6}$/ });
});
