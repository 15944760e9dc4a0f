// The list of push services, the limits of forwarding, and the key's way between nodes. Nothing here uses a network.

import { randomBytes } from 'node:crypto';
import { toHex } from '@rockpool/protocol';
import t from 'tap';
import type { PushKeyRow } from '../src/directory/push-key-row.ts';
import { RATE_LIMITS, RateLimits } from '../src/limits/rate-limits.ts';
import { DelayedPushes } from '../src/push/delayed-pushes.ts';
import { Forwarder } from '../src/push/forwarder.ts';
import { nextStep } from '../src/push/push-secret.ts';
import { decrypt, deriveKeyPair, encrypt } from '../src/push/seals.ts';
import { ownSigner } from '../src/push/signers.ts';
import {
  defaultContact,
  isListed,
  parseNotifyService,
  parsePushContact,
  parsePushServices,
} from '../src/push-services.ts';
import { Problem } from '../src/setting-values.ts';

const listOf = (text: string) => parsePushServices(text) as readonly string[];

t.test('[PUSH-7] only endpoints of listed push services are accepted', async (t) => {
  for (const endpoint of [
    'https://fcm.googleapis.com/fcm/send/x',
    'https://updates.push.services.mozilla.com:443/wpush/v2/x',
    'https://web.push.apple.com/x',
    'https://wns2-par02p.notify.windows.com/w/?token=x',
  ]) {
    t.ok(isListed(endpoint, listOf('known')), endpoint);
    t.notOk(isListed(endpoint, listOf('none')));
  }
  for (const endpoint of [
    'http://fcm.googleapis.com/x',
    'https://fcm.googleapis.com:8443/x',
    'https://web.push.apple.com:8443/x',
    'https://fcm.googleapis.com.other.example/x',
    'https://fcm.googleapis.com@other.example/x',
    'https://name@fcm.googleapis.com/x',
    'https://other.example/.push.apple.com',
    'https://other.example#.push.apple.com',
    'https://otherpush.apple.com/x',
    'blob:https://fcm.googleapis.com/x',
    'http://127.0.0.1/x',
    'no URL',
  ]) {
    t.notOk(isListed(endpoint, listOf('known')), endpoint);
  }
  t.ok(isListed('https://a.example.org/x', listOf('known, https://*.Example.org/')));
});

t.test('settings name origins, with TLS unless they are on this machine', async (t) => {
  t.same(listOf('http://127.0.0.1:81'), ['http://127.0.0.1:81']);
  const wrong = ['push.example', 'http://push.example', 'https://push.example/path', 'https://*'];
  for (const text of [...wrong, 'https://*.org', 'https://a*.example.org', 'known,none']) {
    t.type(parsePushServices(text), Problem, text);
  }
  for (const text of wrong) t.type(parseNotifyService(text), Problem, text);
});

t.test('[PUSH-7] forwarding is limited, and the log names no endpoint', async (t) => {
  const logged: unknown[] = [];
  const log = { warn: (...line: unknown[]) => void logged.push(line) };
  const services = ['https://push.example'];
  const forwarder = new Forwarder({
    services,
    limits: new RateLimits(),
    log,
    pause: async () => {},
  });
  let calls = 0;
  const forward = (path: string, status: number | Promise<number>, origin = services[0]) => {
    const send = async () => {
      calls += 1;
      return { status: await status };
    };
    const message = { endpoint: origin + path, topic: randomBytes(16), body: randomBytes(1) };
    return forwarder.forward({ key: async () => undefined, send }, message);
  };
  t.equal(await forward('/secret', 201, 'https://other.example'), 'unlisted');
  t.equal(calls, 0);
  t.same([await forward('/a', 404), await forward('/a', 201), calls], ['gone', 'gone', 1]);
  t.same([await forward('/b', 500), await forward('/b', 0)], ['failed', 'failed']);
  for (let sent = 0; sent < RATE_LIMITS.pushes.points; sent++) await forward('/c', 201);
  t.same([await forward('/c', 201), await forward('/d', 201)], ['limited', 'sent']);
  const slow = Promise.withResolvers<number>();
  const waiting = Array.from({ length: 256 }, (_, at) => forward(`/${at}`, slow.promise));
  t.equal(await forward('/e', 201), 'limited');
  slow.resolve(201);
  t.same([...new Set(await Promise.all(waiting))], ['sent']);
  t.match(logged, [[{ service: 'other.example' }]]);
  t.notMatch(JSON.stringify(logged), /secret/);
});

t.test('[PUSH-7] the contact is one that a push service can look up', async (t) => {
  t.equal(defaultContact('https://pool.example.org:8443'), 'https://pool.example.org:8443');
  for (const origin of [
    'http://localhost:8080',
    'https://localhost',
    'https://desk.local:8443',
    'https://192.168.1.2',
    'https://[::1]',
  ]) {
    t.equal(defaultContact(origin), 'mailto:nobody@example.org', origin);
  }
  t.equal(parsePushContact('mailto:ops@example.org'), 'mailto:ops@example.org');
  for (const text of ['ops@example.org', 'mailto:ops@localhost', 'http://example.org', 'mailto:']) {
    t.type(parsePushContact(text), Problem, text);
  }
});

/** A forwarder whose push service gives these answers, and then accepts. */
function forwarderWith(answers: Response[], duringPause = async () => {}) {
  const [logged, pausesMs] = [[] as object[], [] as number[]];
  const forwarder = new Forwarder({
    services: ['https://push.example'],
    limits: new RateLimits(),
    log: { warn: (fields) => void logged.push(fields) },
    pause: (ms) => duringPause().then(() => pausesMs.push(ms)),
  });
  const request = async () => answers.shift() ?? new Response(null, { status: 201 });
  const signer = ownSigner(
    deriveKeyPair(randomBytes(32), 'vapid'),
    'mailto:ops@example.org',
    request,
  );
  const message = {
    endpoint: 'https://push.example/a',
    topic: randomBytes(16),
    body: randomBytes(1),
  };
  return { logged, pausesMs, forward: () => forwarder.forward(signer, { ...message }) };
}

const refusal = (status: number, retryAfter?: string, body = '') =>
  new Response(body, { status, headers: retryAfter ? { 'retry-after': retryAfter } : {} });

t.test('[PUSH-7] a push is repeated twice at most, and not before Retry-After', async (t) => {
  const tried = async (...answers: Response[]) => {
    const { forward, pausesMs } = forwarderWith(answers);
    return [await forward(), ...pausesMs];
  };
  t.same(await tried(refusal(429, '90'), refusal(503, 'soon')), ['sent', 90_000, 20_000]);
  t.same(await tried(refusal(500), refusal(502), refusal(503)), ['failed', 2_000, 20_000]);
  t.same(await tried(refusal(429, new Date(Date.now() + 3_600_000).toUTCString())), ['failed']);
  t.same(await tried(refusal(403)), ['failed']);
  t.same(await tried(Response.error()), ['sent', 2_000], 'a timeout or reset has no status');
  const replaced = forwarderWith([refusal(503)], async () => {
    t.equal(await replaced.forward(), 'sent');
  });
  t.equal(await replaced.forward(), 'failed', 'a newer message of the pool ends the attempts');
});

t.test(
  '[PUSH-7] the log has the reason for a refusal, without the token of a browser',
  async (t) => {
    const body = `{"reason":"BadJwtToken",\n"to":"${'x'.repeat(5000)}"}`;
    const { forward, logged } = forwarderWith([refusal(403, undefined, body)]);
    await forward();
    t.same(logged, [
      { service: 'push.example', status: 403, reason: '{"reason":"BadJwtToken", "to":"...' },
    ]);
  },
);

t.test("[PUSH-7] Edge's 406 is tried again, and its reason is logged", async (t) => {
  const headers = { 'x-wns-error-description': `Throttled channel ${'x'.repeat(40)}` };
  const { forward, logged, pausesMs } = forwarderWith([
    new Response(null, { status: 406, headers }),
  ]);
  t.same([await forward(), ...pausesMs], ['sent', 2_000]);
  t.same(logged, [{ service: 'push.example', status: 406, reason: 'Throttled channel ...' }]);
});

t.test('[PUSH-7] only Apple and Mozilla get a topic', async (t) => {
  const topics: (string | null)[] = [];
  const request: typeof fetch = async (_url, init) => {
    topics.push(new Headers(init?.headers).get('topic'));
    return new Response(null, { status: 201 });
  };
  const keys = deriveKeyPair(randomBytes(32), 'vapid');
  const signer = ownSigner(keys, 'mailto:ops@example.org', request);
  const topic = randomBytes(16);
  for (const [host, expected] of [
    ['web.push.apple.com', topic.toString('base64url')],
    ['updates.push.services.mozilla.com', topic.toString('base64url')],
    ['fcm.googleapis.com', null],
    ['jmt17.google.com', null],
    ['wns2-par02p.notify.windows.com', null],
    ['push.example', null],
  ] as const) {
    await signer.send({ endpoint: `https://${host}/a`, topic, body: randomBytes(1) });
    t.strictSame(topics.splice(0), [expected], host);
  }
});

t.test('[PUSH-8] the secret outlasts new nodes and new keys, but not a restore', async (t) => {
  const newKey = () => deriveKeyPair(randomBytes(32), 'seal');
  const newNode = () => ({
    id: toHex(randomBytes(16)),
    key: newKey(),
    known: undefined as Uint8Array | undefined,
  });
  type Node = ReturnType<typeof newNode>;
  let row: PushKeyRow | undefined;
  const secretsOf = async (running: readonly Node[], all = running) => {
    for (let version = -1; version !== row?.version; ) {
      version = row?.version ?? 0;
      for (const node of running) {
        const listed = all.filter((other) => other !== node).map(({ id }) => id);
        const { secret, next } = await nextStep(row, { ...node, listed });
        node.known = secret;
        row = next ?? row;
      }
    }
    return [...new Set(running.map(({ known }) => known && toHex(known)))];
  };
  const [one, two, three] = [newNode(), newNode(), newNode()];
  const first = await secretsOf([one, two]);
  t.match(first, [/^\w{64}$/]);
  t.equal(first.length, 1);
  t.notMatch(row?.nodes.map(({ sealed: encrypted }) => toHex(encrypted!)).join(), first[0]);
  t.same(await secretsOf([three], [one, two, three]), [undefined], 'it waits for the others');
  t.same(await secretsOf([one, two, three]), first);
  three.key = newKey();
  t.same(await secretsOf([three]), first, 'the last node renews its key');
  three.known = undefined;
  t.same(await secretsOf([three]), first, 'and restarts');
  t.equal(row?.nodes.length, 1, 'copies of removed nodes are dropped');
  const restored = await secretsOf([newNode(), newNode()]);
  t.match(restored, [/^\w{64}$/]);
  t.equal(restored.length, 1);
  t.notSame(restored, first);
});

t.test(
  '[PUSH-2] what the HPKE library encrypts can be decrypted, but not changed, cut or elsewhere',
  async (t) => {
    const [pair, other] = [
      deriveKeyPair(randomBytes(32), 'seal'),
      deriveKeyPair(randomBytes(32), 'seal'),
    ];
    for (const length of [0, 1, 640]) {
      const [plain, info] = [new Uint8Array(randomBytes(length)), randomBytes(90)];
      const encrypted = await encrypt(pair.point, plain, info);
      const wrong = [decrypt(other, encrypted, info), decrypt(pair, encrypted, info.subarray(1))];
      for (const [at, byte] of encrypted.entries())
        wrong.push(
          decrypt(pair, encrypted.with(at, byte ^ 2), info),
          decrypt(pair, encrypted.slice(0, at), info),
        );
      t.same((await Promise.all(wrong)).filter(Boolean), []);
      t.strictSame(await decrypt(pair, encrypted, info), plain);
    }
  },
);

t.test(
  'other work runs between the pushes of a request, and a stopping node sends all',
  async (t) => {
    const delayed = new DelayedPushes();
    const events: string[] = [];
    for (const key of ['a', 'b'])
      delayed.hold(key, 0, async () => {
        events.push(key);
        if (key === 'a') setImmediate(() => events.push('other'));
      });
    events.push('answer');
    await delayed.drain();
    t.same(events, ['answer', 'a', 'other', 'b']);
  },
);
