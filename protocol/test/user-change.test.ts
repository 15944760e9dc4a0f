import t from 'tap';
import {
  type Bytes,
  DEVICE_LIFE_MAX_MS,
  decodeUserState,
  encodeUserState,
  findDevice,
  isDeviceActive,
  NO_PAPER_KEY,
  type Result,
  USER_DEVICES_MAX,
  USER_PASSKEYS_MAX,
  type UserState,
  type ValidatedUserChainEntry,
  validateUserChainEntry,
} from '../src/index.ts';
import {
  createTestDevice,
  createTestKey,
  createTestPasskey,
  createTestPerson,
  type TestPerson,
  verifyChecks,
} from '../testing/index.ts';
import { envelopeOf, withEnvelope, withSignature, withStatement } from './forge.ts';

const NOW = 1_800_000_000_000;
const DAY = 24 * 3_600_000;

const code = (result: Result<ValidatedUserChainEntry>) => (result.ok ? 'accepted' : result.code);
const validate = (state: UserState, envelope: Bytes, timeMs = NOW) =>
  code(validateUserChainEntry(state, envelope, timeMs));
const counts = (state: UserState, envelope: Bytes): boolean => {
  const checked = validateUserChainEntry(state, envelope, NOW);
  return checked.ok && verifyChecks(checked.value.checks);
};
const person = () => createTestPerson({ nowMs: NOW });

/** A person with a second device. */
function withPhone(): { owner: TestPerson; phone: ReturnType<typeof createTestDevice> } {
  const owner = person();
  const { envelope, device } = owner.deviceAdd();
  owner.append(envelope);
  return { owner, phone: device };
}

t.test('[USR-18] a passkey revokes a device and a passkey with one chain entry', async (t) => {
  const { owner, phone } = withPhone();
  const spare = createTestPasskey();
  owner.append(owner.change({ add: spare.credential }));
  const lost = owner.passkey.credential.id;
  owner.append(owner.change({ devices: [phone.id], passkeys: [lost] }, spare));
  const entry = findDevice(owner.state, phone.id);
  t.strictSame(entry?.ended, { seq: owner.state.seq, by: 'passkey' });
  t.notOk(entry && isDeviceActive(entry, NOW), 'it can sign nothing any more');
  t.strictSame(owner.state.credentials, [spare.credential]);
  const add = owner.deviceAdd({ by: phone }).envelope;
  t.equal(validate(owner.state, add), 'CHAIN_EXPIRED', 'nor add another device');
  t.equal(validate(owner.state, owner.deviceAdd().envelope), 'CHAIN_AUTHORITY', 'nor the passkey');
  t.strictSame(decodeUserState(encodeUserState(owner.state)), { ok: true, value: owner.state });
});

t.test('[USR-18] a passkey signs exactly this chain entry', async (t) => {
  const { owner, phone } = withPhone();
  const change = owner.change({ devices: [phone.id] });
  t.ok(counts(owner.state, change));
  const other = withStatement(change, { devices: [owner.device.id] });
  t.equal(validate(owner.state, other), 'AUTH_CHALLENGE', 'the challenge is the hash of the link');
  const enrol = new Uint8Array(3);
  t.equal(validate(owner.state, withSignature(change, { enrol })), 'CHAIN_MALFORMED');
  const { sigs } = envelopeOf(change);
  const twice = withEnvelope(change, { sigs: [...sigs, ...sigs] });
  t.equal(validate(owner.state, twice), 'CHAIN_AUTHORITY');
  const own = withEnvelope(change, { own: new Uint8Array(64) });
  t.equal(validate(owner.state, own), 'CHAIN_AUTHORITY');
  const foreign = owner.change({ devices: [phone.id] }, createTestPasskey());
  t.equal(validate(owner.state, foreign), 'CHAIN_AUTHORITY');
  t.equal(validate(owner.state, owner.change({})), 'CHAIN_MALFORMED', 'it changes nothing');
  t.equal(validate(owner.state, owner.change({ devices: [] })), 'CHAIN_MALFORMED');
});

t.test('[USR-19] a stolen device can sign itself out, and nothing else', async (t) => {
  const { owner, phone } = withPhone();
  const refused = [
    owner.change({ devices: [owner.device.id] }, phone),
    owner.change({ devices: [phone.id, owner.device.id] }, phone),
    owner.change({ passkeys: [owner.passkey.credential.id] }, phone),
    owner.change({ add: createTestPasskey().credential }, phone),
    owner.change({ devices: [phone.id], add: createTestPasskey().credential }, phone),
    owner.change({ paper: createTestKey() }, phone),
    owner.change({ devices: [phone.id], recovery: NO_PAPER_KEY }, phone),
  ];
  for (const change of refused) t.equal(validate(owner.state, change), 'CHAIN_AUTHORITY');
  const expired = owner.change({ devices: [phone.id] }, phone);
  t.equal(validate(owner.state, expired, NOW + DEVICE_LIFE_MAX_MS), 'CHAIN_EXPIRED');
  owner.append(expired);
  t.equal(findDevice(owner.state, phone.id)?.ended?.by, 'device');
  t.equal(validate(owner.state, owner.change({ devices: [phone.id] }, phone)), 'CHAIN_EXPIRED');
});

t.test('[USR-19] a device that signed itself out can still be shut out, once', async (t) => {
  const { owner, phone } = withPhone();
  owner.append(owner.change({ devices: [phone.id] }, phone));
  owner.append(owner.change({ devices: [phone.id] }));
  t.equal(findDevice(owner.state, phone.id)?.ended?.by, 'passkey');
  t.equal(validate(owner.state, owner.change({ devices: [phone.id] })), 'CHAIN_USED');
  const twice = owner.change({ devices: [owner.device.id, owner.device.id] });
  t.equal(validate(owner.state, twice), 'CHAIN_USED');
  const unknown = owner.change({ devices: [createTestDevice().id] });
  t.equal(validate(owner.state, unknown), 'CHAIN_UNKNOWN');
});

t.test('[USR-20] the last passkey goes only with all devices and the paper key', async (t) => {
  const { owner, phone } = withPhone();
  const paper = createTestKey();
  owner.append(owner.change({ paper }));
  const passkeys = [owner.passkey.credential.id];
  const devices = [owner.device.id, phone.id];
  const change = (more: object) => validate(owner.state, owner.change({ passkeys, ...more }));
  t.equal(change({}), 'CHAIN_AUTHORITY');
  t.equal(change({ devices }), 'CHAIN_AUTHORITY', 'the paper key is left');
  t.equal(change({ recovery: NO_PAPER_KEY, devices: [phone.id] }), 'CHAIN_AUTHORITY');
  t.equal(change({ add: createTestPasskey().credential }), 'accepted', 'it may be replaced');
  owner.append(owner.change({ passkeys, devices, recovery: NO_PAPER_KEY }));
  t.strictSame(owner.state.credentials, []);
  t.notOk('recovery' in owner.state);
  t.strictSame(decodeUserState(encodeUserState(owner.state)), { ok: true, value: owner.state });
  t.equal(validate(owner.state, owner.deviceAdd().envelope), 'CHAIN_AUTHORITY', 'closed for good');
});

t.test(
  '[USR-21] the paper key adds a device and a passkey, until a new one replaces it',
  async (t) => {
    const owner = person();
    const paper = createTestKey();
    const early = owner.deviceAdd({ by: paper }).envelope;
    t.equal(validate(owner.state, early), 'CHAIN_AUTHORITY', 'the account has no paper key');
    owner.append(owner.change({ paper }));
    const add = owner.deviceAdd({ by: paper }).envelope;
    t.ok(counts(owner.state, add));
    t.match(validateUserChainEntry(owner.state, add, NOW), { value: { clusterVersion: 2 } });
    const forged = owner.deviceAdd({ by: createTestKey() }).envelope;
    t.equal(validate(owner.state, forged), 'CHAIN_AUTHORITY');
    const next = createTestKey();
    const found = createTestPasskey();
    const change = { add: found.credential, paper: next };
    owner.append(owner.change({ ...change, passkeys: [owner.passkey.credential.id] }, paper));
    t.strictSame(owner.state.credentials, [found.credential]);
    const late = owner.change({ add: createTestPasskey().credential }, paper);
    t.equal(validate(owner.state, late), 'CHAIN_AUTHORITY', 'the old paper key');
  },
);

t.test('[USR-22] nobody can name the paper key of somebody else', async (t) => {
  const [owner, thief] = [person(), person()];
  const paper = createTestKey();
  const change = owner.change({ paper });
  t.ok(counts(owner.state, change));
  owner.append(change);
  t.equal(owner.state.recoverySeq, owner.state.seq);
  const { recovery } = owner.state;
  t.ok(recovery);
  if (recovery === undefined) return;
  const copied = thief.change({ recovery });
  t.equal(validate(thief.state, copied), 'CHAIN_AUTHORITY', 'its hash stands in the chain');
  const [passkey] = envelopeOf(copied).sigs;
  const [, foreign] = envelopeOf(change).sigs;
  const replayed = withEnvelope(copied, { sigs: [passkey, foreign] });
  t.equal(validate(thief.state, replayed), 'accepted', 'but the signature is for another link');
  t.notOk(counts(thief.state, replayed));
  const other = withEnvelope(copied, { sigs: [passkey, passkey] });
  t.equal(validate(thief.state, other), 'CHAIN_AUTHORITY');
  owner.append(owner.change({ add: createTestPasskey().credential }));
  t.strictSame(owner.state.recovery, recovery, 'other changes keep it');
  t.strictSame(decodeUserState(encodeUserState(owner.state)), { ok: true, value: owner.state });
  owner.append(owner.change({ recovery: NO_PAPER_KEY }));
  t.notOk('recovery' in owner.state || 'recoverySeq' in owner.state);
});

t.test('[USR-18] an account has at most 8 passkeys, each once and in canonical form', async (t) => {
  const owner = person();
  const first = owner.passkey.credential;
  t.equal(validate(owner.state, owner.change({ add: first })), 'CHAIN_USED');
  const odd = { ...createTestPasskey().credential, rpId: 'Pool.example' };
  t.equal(validate(owner.state, owner.change({ add: odd })), 'CHAIN_MALFORMED');
  while (owner.state.credentials.length < USER_PASSKEYS_MAX) {
    owner.append(owner.change({ add: createTestPasskey().credential }));
  }
  const { credential } = createTestPasskey();
  t.equal(validate(owner.state, owner.change({ add: credential })), 'CHAIN_QUOTA');
  const replacing = owner.change({ add: credential, passkeys: [first.id] });
  t.equal(validate(owner.state, replacing), 'accepted', 'one may take the place of another');
  const twice = owner.change({ passkeys: [first.id, first.id] });
  t.equal(validate(owner.state, twice), 'CHAIN_UNKNOWN');
});

t.test('[USR-14] devices that have expired or were shut out do not count', async (t) => {
  const owner = person();
  while (owner.state.devices.length < USER_DEVICES_MAX) owner.append(owner.deviceAdd().envelope);
  t.equal(validate(owner.state, owner.deviceAdd().envelope), 'CHAIN_QUOTA');
  const later = NOW + 91 * DAY;
  const add = owner.deviceAdd({ nowMs: later }).envelope;
  const checked = validateUserChainEntry(owner.state, add, later);
  t.match(checked, { ok: true, value: { clusterVersion: 2 } }, 'level 1 counts them');
  owner.append(owner.change({ devices: [owner.device.id] }));
  t.equal(validate(owner.state, owner.deviceAdd().envelope), 'accepted');
});
