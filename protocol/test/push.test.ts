import fc from 'fast-check';
import t from 'tap';
import { encodeCbor, utf8 } from '../src/index.ts';
import {
  decodePush,
  decodePushPart,
  defaultNotifyLevel,
  encodePush,
  encodePushPart,
  encodePushWithRecords,
  isQuiet,
  isWanted,
  PUSH_IGNORED_MAX,
  PUSH_PAYLOAD_BYTES,
  pushAddressSchema,
  pushRulesSchema,
} from '../src/push/index.ts';

t.test('[PUSH-1] the default is all', async (t) => {
  t.equal(defaultNotifyLevel(), 'all');
  const levels = ['all', 'mentions', 'none'] as const;
  t.same(
    levels.map((level) => [isWanted(level, false), isWanted(level, true)]),
    [
      [true, true],
      [false, true],
      [false, false],
    ],
  );
});

t.test('[PUSH-1] quiet hours go by the time zone, also across midnight', async (t) => {
  const night = { from: 22 * 60, to: 7 * 60 };
  const at = (time: string, zone: string, hours = night) => isQuiet(hours, zone, Date.parse(time));
  t.equal(at('2026-07-01T19:59Z', 'Europe/Berlin'), false);
  t.equal(at('2026-07-01T20:00Z', 'Europe/Berlin'), true);
  t.equal(at('2026-01-01T20:00Z', 'Europe/Berlin'), false, 'winter');
  t.equal(at('2026-07-01T22:10Z', 'Europe/Berlin'), true);
  t.equal(at('2026-07-02T05:00Z', 'Europe/Berlin'), false);
  t.equal(at('2026-07-01T23:00Z', 'No/Where'), true);
  t.equal(at('2026-07-01T07:00Z', 'Asia/Kolkata', { from: 750, to: 751 }), true);
  t.equal(at('2026-07-01T07:00Z', 'UTC', { from: 420, to: 420 }), false);
});

t.test(
  '[PUSH-2] encrypted parts have one length, and no bytes make their decoder throw',
  async (t) => {
    const ignored = Array.from({ length: PUSH_IGNORED_MAX }, () => new Uint8Array(8));
    const rules = { ignored, quiet: { from: 1439, to: 1439 } };
    const address = { endpoint: 'x'.repeat(1024), zone: 'z'.repeat(64) };
    t.match(decodePushPart(encodePushPart('rules', rules), pushRulesSchema), { value: rules });
    t.match(decodePushPart(encodePushPart('address', address), pushAddressSchema), {
      value: address,
    });
    t.equal(encodePushPart('rules', { ignored: [] }).length, encodePushPart('rules', rules).length);
    fc.assert(
      fc.property(fc.uint8Array(), (bytes) => !decodePushPart(bytes, pushAddressSchema).ok),
    );
  },
);

const WRONG_FIELDS = [
  { entry: '1?dialog=leave' },
  { pool: '../..' },
  { author: 'Ada\u202e' },
  { count: -1 },
  { text: 'x'.repeat(513) },
];

t.test('[PUSH-5] the longest payload fits, and anything else is refused', async (t) => {
  const payload = {
    pool: 'a'.repeat(64),
    entry: `${'b'.repeat(64)}-${'c'.repeat(32)}-${Number.MAX_SAFE_INTEGER}`,
    count: Number.MAX_SAFE_INTEGER,
    kind: 'text',
    poolName: '"'.repeat(96),
    author: '"'.repeat(64),
    text: '\n'.repeat(512),
  } as const;
  const longest = {
    message: payload,
    call: { state: 'answered', until: Number.MAX_SAFE_INTEGER },
    subject: { is: 'deleted', count: 1 },
    says: 's'.repeat(32),
  } as const;
  t.ok(encodePush(longest).length < PUSH_PAYLOAD_BYTES);
  t.same(decodePush(encodePush(longest)), { ...longest, records: [] });
  for (const wrong of WRONG_FIELDS)
    t.equal(decodePush(encodePush({ message: { ...payload, ...wrong } })), undefined);
  const json = fc.json().map((text) => new TextEncoder().encode(text));
  fc.assert(fc.property(fc.oneof(fc.uint8Array(), json), (bytes) => !decodePush(bytes)));
});

t.test('[PUSH-5] a push that release 0.5.0 has prepared as JSON is read', async (t) => {
  const [pool, entry] = ['a'.repeat(64), `${'0'.repeat(64)}-${'0'.repeat(32)}-0`];
  const stored = `{"v":1,"pool":"${pool}","entry":"${entry}","kind":"text","poolName":"Bay","author":"Ada","count":1,"text":"New message"}`;
  const names = { poolName: 'Bay', author: 'Ada' };
  t.strictSame(decodePush(utf8(stored)), {
    message: { pool, entry, kind: 'text', ...names, count: 1, text: 'New message' },
    records: [],
  });
  for (const wrong of [...WRONG_FIELDS, { v: 2 }, { url: 'https://other.example' }])
    t.equal(decodePush(utf8(JSON.stringify({ ...JSON.parse(stored), ...wrong }))), undefined);
});

t.test(
  '[PUSH-10] a push with records takes its text from the first, and has a size limit',
  async (t) => {
    const [pool, entry] = ['a'.repeat(64), `${'b'.repeat(64)}-${'c'.repeat(32)}-7`];
    const message = {
      pool,
      entry,
      count: 1,
      kind: 'text',
      poolName: 'Bay',
      author: 'Ada',
    } as const;
    const saying = (text: string) => [
      { record: new Uint8Array(280), salt: new Uint8Array(32), body: encodeCbor({ v: 1, text }) },
    ];
    const read = (push: Parameters<typeof encodePushWithRecords>[0]) =>
      decodePush(encodePushWithRecords(push) ?? new Uint8Array());
    const records = saying('hi');
    t.same(read({ message, records }), { message: { ...message, text: 'hi' }, records });
    t.equal(read({ message: { ...message, text: 'long…' }, records })?.message.text, 'long…');
    t.equal(read({ message, records: [] }), undefined);
    t.equal(read({ message: { ...message, entry: '?dialog=leave' }, records }), undefined);
    t.equal(encodePushWithRecords({ message, records: saying('x'.repeat(1600)) }), undefined);
    const whole = encodePushWithRecords({ message, records }) ?? new Uint8Array();
    const changed = fc.tuple(fc.nat(whole.length - 1), fc.nat(255)).map((it) => whole.with(...it));
    fc.assert(fc.property(fc.oneof(fc.uint8Array(), changed), (bytes) => void decodePush(bytes)));
  },
);
