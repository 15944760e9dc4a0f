import t from 'tap';
import {
  type Bytes,
  chainEntryHash,
  DEVICE_LIFE_MAX_MS,
  deviceId,
  ENROLMENT_LIFE_MAX_MS,
  encodeCbor,
  encodeEnrolment,
  enrolmentChallenge,
  findDevice,
  isDeviceActive,
  type Result,
  slotOf,
  TEMPORARY_DEVICE_LIFE_MAX_MS,
  taggedHash,
  USER_DEVICES_MAX,
  type UserState,
  userHandle,
  utf8,
  type ValidatedUserChainEntry,
  validateUserChainEntry,
} from '../src/index.ts';
import {
  createTestDevice,
  createTestPasskey,
  createTestPerson,
  deviceSignature,
  verifyChecks,
} from '../testing/index.ts';
import { envelopeOf, withEnvelope, withSignature, withStatement } from './forge.ts';

const NOW = 1_800_000_000_000;
const HOUR = 3_600_000;

const code = (result: Result<ValidatedUserChainEntry>) => (result.ok ? 'accepted' : result.code);
const validate = (state: UserState | undefined, envelope: Bytes, timeMs = NOW) =>
  code(validateUserChainEntry(state, envelope, timeMs));

/** Requires that the chain entry is accepted and all signatures are valid. */
function counts(state: UserState | undefined, envelope: Bytes, timeMs = NOW): boolean {
  const checked = validateUserChainEntry(state, envelope, timeMs);
  return checked.ok && verifyChecks(checked.value.checks);
}

const nina = createTestPerson({ nowMs: NOW });

t.test('[USR-2] ids are hashes of keys and statements', async (t) => {
  const { state, device, salt, genesis, ref } = nina;
  const chainEntry = envelopeOf(genesis).link;
  t.strictSame(device.id, taggedHash('device', device.keys.sign));
  t.strictSame(deviceId(device.keys.sign), device.id);
  t.strictSame(state.handle, taggedHash('handle', device.keys.sign, salt));
  t.strictSame(userHandle(device.keys.sign, salt), state.handle);
  t.strictSame(ref, [slotOf(state.handle), chainEntryHash(chainEntry)]);
  t.strictSame(chainEntryHash(chainEntry), taggedHash('link', chainEntry));
  t.equal(slotOf(Uint8Array.of(1, 2, 3)), 258);
});

t.test(
  '[USR-1] an envelope with an unknown field or kind, or above its size limit, is refused',
  async (t) => {
    const { genesis } = nina;
    t.equal(validate(undefined, withStatement(genesis, { extra: 1 })), 'CHAIN_UNKNOWN_KIND');
    t.equal(validate(undefined, withStatement(genesis, { salt: undefined })), 'CHAIN_MALFORMED');
    t.equal(validate(undefined, withStatement(genesis, { policy: 2 })), 'CHAIN_UNKNOWN_KIND');
    t.equal(validate(undefined, withStatement(genesis, { v: 2 })), 'CHAIN_UNKNOWN_KIND');
    t.equal(
      validate(undefined, withStatement(genesis, { kind: 'user.close' })),
      'CHAIN_UNKNOWN_KIND',
    );
    t.equal(
      validate(undefined, withStatement(genesis, { kind: 'pool.genesis' })),
      'CHAIN_UNKNOWN_KIND',
    );
    t.equal(validate(undefined, withStatement(genesis, { kind: 1 })), 'CHAIN_MALFORMED');
    t.equal(validate(undefined, withEnvelope(genesis, { extra: 1 })), 'CHAIN_UNKNOWN_KIND');
    t.equal(validate(undefined, withEnvelope(genesis, { sigs: [] })), 'CHAIN_MALFORMED');
    t.equal(validate(undefined, withEnvelope(genesis, { link: utf8('x') })), 'CHAIN_MALFORMED');
    t.equal(
      validate(undefined, withEnvelope(genesis, { link: encodeCbor([1]) })),
      'CHAIN_MALFORMED',
    );
    t.equal(validate(undefined, new Uint8Array(0)), 'CHAIN_MALFORMED');
    t.equal(validate(undefined, new Uint8Array(9000)), 'PROTOCOL_TOO_LARGE');
    t.equal(
      validate(undefined, withEnvelope(genesis, { link: new Uint8Array(4097) })),
      'CHAIN_MALFORMED',
    );
  },
);

t.test('[USR-3] keys that are not points of P-256 are refused', async (t) => {
  const { device } = nina;
  const offCurve = device.keys.ecdh.slice();
  offCurve[40] = (offCurve[40] ?? 0) ^ 1;
  const compressed = device.keys.ecdh.slice();
  compressed[0] = 2;
  const tooBig = new Uint8Array(65).fill(255);
  tooBig[0] = 4;
  for (const ecdh of [offCurve, compressed, tooBig, new Uint8Array(65)]) {
    const keys = { ...device.keys, ecdh };
    t.equal(validate(undefined, withStatement(nina.genesis, { device: keys })), 'CHAIN_MALFORMED');
    const add = nina.deviceAdd({ device: { ...createTestDevice(), keys: { ...keys } } });
    t.equal(validate(nina.state, add.envelope), 'CHAIN_MALFORMED');
  }
});

t.test('[USR-4] a genesis is signed by its own device alone', async (t) => {
  const { genesis, device } = nina;
  t.ok(counts(undefined, genesis));
  const { link: chainEntry, sigs } = envelopeOf(genesis);
  const stranger = createTestDevice();
  const by = (...signed: object[]) => validate(undefined, withEnvelope(genesis, { sigs: signed }));
  t.equal(by(deviceSignature(stranger, chainEntry)), 'CHAIN_AUTHORITY');
  t.equal(by({ by: 'invite', sig: new Uint8Array(64) }), 'CHAIN_AUTHORITY');
  t.equal(by(...sigs, ...sigs), 'CHAIN_AUTHORITY');
  const own = device.sign(chainEntry);
  t.equal(validate(undefined, withEnvelope(genesis, { own })), 'CHAIN_AUTHORITY');
  const forged = { ...deviceSignature(stranger, chainEntry), device: device.id };
  t.notOk(counts(undefined, withEnvelope(genesis, { sigs: [forged] })));
  const recovery = new Uint8Array(32).fill(9);
  const checked = validateUserChainEntry(undefined, withStatement(genesis, { recovery }), NOW);
  t.match(checked, { ok: true, value: { state: { recovery } } });
});

t.test('[USR-5] a credential record is accepted only in canonical form', async (t) => {
  const { credential } = nina.passkey;
  const enter = (change: object) =>
    validate(undefined, withStatement(nina.genesis, { credential: { ...credential, ...change } }));
  for (const origins of [
    ['https://a.example', 'https://b.example:8443'],
    ['http://localhost:8080'],
    ['http://n1.localhost'],
  ]) {
    t.equal(enter({ origins }), 'accepted', origins.join());
  }
  for (const origins of [
    [],
    ['https://b.example', 'https://a.example'],
    ['https://a.example', 'https://a.example'],
    ['https://a.example/'],
    ['https://a.example:443'],
    ['https://a.example:0'],
    ['https://a.example:65536'],
    ['https://A.example'],
    ['http://a.example'],
    ['https://a.example@b.example'],
    ['https://[::1]'],
    ['ftp://a.example'],
    ['null'],
    Array.from({ length: 9 }, (_, i) => `https://a${i}.example`),
  ]) {
    t.equal(enter({ origins }), 'CHAIN_MALFORMED', origins.join());
  }
  for (const rpId of [
    '',
    'A.example',
    'a..example',
    '-a.example',
    'a.example.',
    'https://a',
    'a:1',
  ]) {
    t.equal(enter({ rpId }), 'CHAIN_MALFORMED', rpId);
  }
  t.equal(enter({ key: utf8('not a key') }), 'CHAIN_MALFORMED');
  t.equal(enter({ id: new Uint8Array(0) }), 'CHAIN_MALFORMED');
});

t.test('[USR-7] a chain entry with another seq or previous hash is a conflict', async (t) => {
  const { envelope } = nina.deviceAdd();
  t.equal(validate(nina.state, nina.genesis), 'CHAIN_CONFLICT');
  t.equal(validate(undefined, envelope), 'CHAIN_UNKNOWN');
  for (const change of [{ seq: 0 }, { seq: 2 }, { prev: new Uint8Array(32) }]) {
    t.equal(validate(nina.state, withStatement(envelope, change)), 'CHAIN_CONFLICT');
  }
  const [slot, id] = nina.ref;
  t.equal(
    validate(nina.state, withStatement(envelope, { user: [slot ^ 1, id] })),
    'CHAIN_MALFORMED',
  );
  const other = createTestPerson({ nowMs: NOW });
  t.equal(validate(other.state, envelope), 'CHAIN_MALFORMED', 'from another chain');
});

t.test('[USR-8] expiry is judged by log time, which never goes back along a chain', async (t) => {
  const genesisAt = (expiry: number) =>
    validate(undefined, withStatement(nina.genesis, { expiry }));
  t.equal(genesisAt(NOW + DEVICE_LIFE_MAX_MS), 'accepted');
  t.equal(genesisAt(NOW + DEVICE_LIFE_MAX_MS + 1), 'CHAIN_MALFORMED');
  t.equal(genesisAt(NOW), 'CHAIN_EXPIRED');
  const add = (expiry: number, capability: 'full' | 'temporary') =>
    validate(nina.state, nina.deviceAdd({ expiry, capability }).envelope);
  t.equal(add(NOW + DEVICE_LIFE_MAX_MS, 'full'), 'accepted');
  t.equal(add(NOW + DEVICE_LIFE_MAX_MS + 1, 'full'), 'CHAIN_MALFORMED');
  t.equal(add(NOW + TEMPORARY_DEVICE_LIFE_MAX_MS, 'temporary'), 'accepted');
  t.equal(add(NOW + TEMPORARY_DEVICE_LIFE_MAX_MS + 1, 'temporary'), 'CHAIN_MALFORMED');
  t.equal(add(NOW, 'full'), 'CHAIN_EXPIRED');
  const person = createTestPerson({ nowMs: NOW });
  person.append(person.deviceAdd({ nowMs: NOW + HOUR }).envelope, NOW + HOUR);
  const stale = person.deviceAdd({ nowMs: NOW, expiry: NOW + 2 * HOUR });
  t.equal(
    validate(person.state, stale.envelope, NOW),
    'CHAIN_EXPIRED',
    'time set back for an old certificate',
  );
});

t.test('[USR-9] a new device signs the chain entry itself', async (t) => {
  const { envelope, device } = nina.deviceAdd();
  t.ok(counts(nina.state, envelope));
  t.equal(validate(nina.state, withEnvelope(envelope, { own: undefined })), 'CHAIN_MALFORMED');
  const { link: chainEntry } = envelopeOf(envelope);
  const untagged = withEnvelope(envelope, { own: device.sign(chainEntry) });
  t.equal(validate(nina.state, untagged), 'accepted');
  t.notOk(counts(nina.state, untagged), 'a signature without the tag is invalid');
});

t.test('[USR-10] only a passkey or a full device can add a device', async (t) => {
  const person = createTestPerson({ nowMs: NOW });
  const full = person.deviceAdd({ by: person.device });
  t.ok(counts(person.state, full.envelope));
  person.append(full.envelope);
  const temporary = person.deviceAdd({ capability: 'temporary' });
  person.append(temporary.envelope);
  const thief = createTestDevice();
  const by = (device: typeof thief, timeMs = NOW) => {
    const { envelope } = person.deviceAdd({ by: device, device: thief, nowMs: timeMs });
    return validate(person.state, envelope, timeMs);
  };
  t.equal(by(full.device), 'accepted');
  t.equal(by(thief), 'CHAIN_AUTHORITY', 'signed by itself');
  t.equal(by(createTestDevice()), 'CHAIN_AUTHORITY', 'signed by an unknown device');
  t.equal(by(temporary.device), 'CHAIN_AUTHORITY', 'signed by a temporary device');
  t.equal(
    by(full.device, NOW + DEVICE_LIFE_MAX_MS),
    'CHAIN_EXPIRED',
    'signed by an expired device',
  );
  const { envelope } = person.deviceAdd({ by: full.device });
  const { link: chainEntry, sigs } = envelopeOf(envelope);
  const signed = (...changed: object[]) =>
    validate(person.state, withEnvelope(envelope, { sigs: changed }));
  t.equal(signed({ by: 'invite', sig: new Uint8Array(64) }), 'CHAIN_AUTHORITY');
  t.equal(signed(...sigs, ...sigs), 'CHAIN_AUTHORITY');
  const recovery = { by: 'recovery', key: person.device.keys.sign, sig: new Uint8Array(64) };
  t.equal(signed(recovery), 'CHAIN_AUTHORITY');
  const forged = { ...deviceSignature(thief, chainEntry), device: person.device.id };
  t.notOk(counts(person.state, withEnvelope(envelope, { sigs: [forged] })), 'another key');
});

t.test(
  '[USR-10] under policy 1 a new device needs passkey and full device, in this order',
  async (t) => {
    const person = createTestPerson({ nowMs: NOW, policy: 1 });
    const both = person.deviceAdd({ by: 'passkey+device' }).envelope;
    t.ok(counts(person.state, both));
    t.equal(
      validate(person.state, person.deviceAdd({ by: 'passkey' }).envelope),
      'CHAIN_AUTHORITY',
    );
    t.equal(
      validate(person.state, person.deviceAdd({ by: person.device }).envelope),
      'CHAIN_AUTHORITY',
    );
    const sigs = [...envelopeOf(both).sigs].reverse();
    t.equal(validate(person.state, withEnvelope(both, { sigs })), 'CHAIN_AUTHORITY');
    const needless = nina.deviceAdd({ by: 'passkey+device' }).envelope;
    t.equal(validate(nina.state, needless), 'CHAIN_AUTHORITY', 'policy 0 needs only one signature');
  },
);

t.test(
  '[USR-11] a passkey signs a certificate for exactly this device, within ten minutes',
  async (t) => {
    const { state } = nina;
    const mine = nina.deviceAdd().envelope;
    const theirs = nina.deviceAdd().envelope;
    const [assertion] = envelopeOf(theirs).sigs;
    t.equal(
      validate(state, withEnvelope(mine, { sigs: [assertion] })),
      'CHAIN_AUTHORITY',
      'reused',
    );
    const enrol = envelopeOf(theirs).sigs[0];
    const other =
      enrol?.by === 'passkey' && enrol.enrol ? enrolmentChallenge(enrol.enrol) : undefined;
    const swapped = withStatement(withEnvelope(mine, { sigs: [assertion] }), { enrol: other });
    t.equal(validate(state, swapped), 'CHAIN_AUTHORITY', 'a certificate for another device');
    const raised = nina.deviceAdd({ capability: 'temporary' }).envelope;
    const change = { capability: 'full' };
    t.equal(validate(state, withStatement(raised, change)), 'CHAIN_AUTHORITY', 'raised to full');
    const late = (certificateExpiry: number) =>
      validate(state, nina.deviceAdd({ certificateExpiry }).envelope);
    t.equal(late(NOW + ENROLMENT_LIFE_MAX_MS), 'accepted');
    t.equal(late(NOW + ENROLMENT_LIFE_MAX_MS + 1), 'CHAIN_MALFORMED');
    t.equal(late(NOW), 'CHAIN_EXPIRED');
    t.equal(validate(state, withStatement(mine, { enrol: undefined })), 'CHAIN_MALFORMED');
    t.equal(validate(state, withSignature(mine, { enrol: undefined })), 'CHAIN_MALFORMED');
    t.equal(validate(state, withSignature(mine, { enrol: utf8('x') })), 'CHAIN_MALFORMED');
    const byDevice = nina.deviceAdd({ by: nina.device }).envelope;
    t.equal(validate(state, withStatement(byDevice, { enrol: other })), 'CHAIN_MALFORMED');
  },
);

t.test('[USR-11] an assertion over any other challenge enrols nobody', async (t) => {
  const { state, passkey } = nina;
  const { envelope, device } = nina.deviceAdd();
  const certificate = encodeEnrolment({
    v: 1,
    kind: 'enrol',
    device: device.keys,
    capability: 'full',
    expiry: NOW + HOUR / 10,
  });
  const challenge = enrolmentChallenge(certificate);
  for (const wrong of [
    chainEntryHash(certificate),
    taggedHash('register', certificate),
    new Uint8Array(32),
  ]) {
    const assertion = passkey.assert(wrong);
    t.equal(validate(state, withSignature(envelope, { ...assertion })), 'AUTH_CHALLENGE');
  }
  const stranger = createTestPasskey();
  const signed = { ...stranger.assert(challenge), credential: stranger.credential.id };
  t.equal(
    validate(state, withSignature(envelope, signed)),
    'CHAIN_AUTHORITY',
    'an unlisted passkey',
  );
  const pretending = { ...signed, credential: passkey.credential.id };
  const other = withSignature(withStatement(envelope, { enrol: challenge }), {
    ...pretending,
    enrol: certificate,
  });
  t.equal(validate(state, other), 'accepted');
  t.notOk(counts(state, other), 'its signature is invalid for the listed key');
});

t.test('[USR-13] a device id is added once and never returns', async (t) => {
  const person = createTestPerson({ nowMs: NOW });
  const { envelope, device } = person.deviceAdd({ capability: 'temporary' });
  person.append(envelope);
  const later = NOW + 2 * TEMPORARY_DEVICE_LIFE_MAX_MS;
  const again = person.deviceAdd({ device, nowMs: later });
  t.equal(validate(person.state, again.envelope, later), 'CHAIN_USED', 'expired or not');
  const first = person.deviceAdd({ device: person.device });
  t.equal(validate(person.state, first.envelope), 'CHAIN_USED');
  const entry = findDevice(person.state, device.id);
  t.ok(entry && isDeviceActive(entry, NOW) && !isDeviceActive(entry, later));
  t.equal(findDevice(person.state, new Uint8Array(32)), undefined);
});

t.test('[USR-14] at most 32 devices; expired temporary ones do not count', async (t) => {
  const person = createTestPerson({ nowMs: NOW });
  for (let i = 1; i < USER_DEVICES_MAX; i++) {
    person.append(person.deviceAdd({ by: person.device, capability: 'temporary' }).envelope);
  }
  t.equal(validate(person.state, person.deviceAdd().envelope), 'CHAIN_QUOTA');
  const later = NOW + TEMPORARY_DEVICE_LIFE_MAX_MS;
  t.equal(validate(person.state, person.deviceAdd({ nowMs: later }).envelope, later), 'accepted');
});

t.test('[USR-14] a chain is full at 4096 entries or 4 MiB', async (t) => {
  const { envelope } = nina.deviceAdd();
  const full = { ...nina.state, chainBytes: 4 * 1024 * 1024 };
  t.equal(validate(full, envelope), 'CHAIN_QUOTA');
  const long = { ...nina.state, seq: 4096 };
  t.equal(validate(long, withStatement(envelope, { seq: 4097 })), 'CHAIN_QUOTA');
});

t.test('[USR-15] the id of a chain entry does not depend on its signatures', async (t) => {
  const { envelope } = nina.deviceAdd({ by: nina.device });
  const { link: chainEntry } = envelopeOf(envelope);
  const resigned = withEnvelope(envelope, { sigs: [deviceSignature(nina.device, chainEntry)] });
  t.notSame(resigned, envelope);
  const hashes = [envelope, resigned].map((bytes) => {
    const checked = validateUserChainEntry(nina.state, bytes, NOW);
    return checked.ok ? checked.value.hash : undefined;
  });
  t.strictSame(hashes[0], hashes[1]);
  t.strictSame(hashes[0], chainEntryHash(chainEntry));
});
