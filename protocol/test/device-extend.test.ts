import t from 'tap';
import {
  type Bytes,
  DEVICE_EXTENSION_MAX_MS,
  DEVICE_LIFE_MAX_MS,
  decodeUserState,
  encodeUserState,
  validateUserChainEntry,
} from '../src/index.ts';
import {
  createTestDevice,
  createTestPerson,
  deviceSignature,
  type TestPerson,
  verifyChecks,
} from '../testing/index.ts';
import { envelopeOf, withEnvelope } from './forge.ts';

const NOW = 1_800_000_000_000;
const LATEST = NOW + DEVICE_EXTENSION_MAX_MS;

function outcome({ state }: TestPerson, envelope: Bytes, timeMs = NOW): string {
  const checked = validateUserChainEntry(state, envelope, timeMs);
  if (!checked.ok) return checked.code;
  return verifyChecks(checked.value.checks)
    ? `level ${checked.value.clusterVersion}`
    : 'CHAIN_SIGNATURE';
}

function withPhone(capability: 'full' | 'temporary' = 'full') {
  const owner = createTestPerson({ nowMs: NOW });
  const { envelope, device } = owner.deviceAdd({ capability });
  owner.append(envelope);
  return { owner, phone: device };
}

t.test('[USR-24] an extension moves the expiry of one device, by up to two years', async (t) => {
  const { owner, phone } = withPhone();
  const [first, second] = owner.state.devices;
  t.equal(outcome(owner, owner.extend(LATEST + 1, phone)), 'CHAIN_MALFORMED');
  t.equal(outcome(owner, owner.extend(second?.expiry ?? 0, phone)), 'CHAIN_USED');
  t.equal(outcome(owner, owner.extend(LATEST, phone)), 'level 4');
  owner.append(owner.extend(LATEST, phone));
  t.strictSame(owner.state.devices, [first, { ...second, expiry: LATEST }]);
  t.strictSame(decodeUserState(encodeUserState(owner.state)), { ok: true, value: owner.state });
  t.equal(outcome(owner, owner.extend(LATEST + 1, phone), LATEST - 1), 'level 4', 'and again');
});

t.test('[USR-24] only the device itself signs its extension', async (t) => {
  const { owner, phone } = withPhone();
  const extension = owner.extend(LATEST, phone);
  const { link } = envelopeOf(extension);
  const [own, other] = [deviceSignature(phone, link), deviceSignature(owner.device, link)];
  const forged = (change: Record<string, unknown>) =>
    outcome(owner, withEnvelope(extension, change));
  t.equal(forged({ sigs: [other] }), 'CHAIN_AUTHORITY');
  t.equal(forged({ sigs: [own, other] }), 'CHAIN_AUTHORITY');
  t.equal(forged({ own: new Uint8Array(64) }), 'CHAIN_AUTHORITY');
  t.equal(forged({ sigs: [{ ...other, device: phone.id }] }), 'CHAIN_SIGNATURE');
  t.equal(outcome(owner, owner.extend(LATEST, createTestDevice())), 'CHAIN_AUTHORITY');
});

t.test('[USR-24] a borrowed, expired or ended device extends nothing', async (t) => {
  const borrowed = withPhone('temporary');
  t.equal(
    outcome(borrowed.owner, borrowed.owner.extend(LATEST, borrowed.phone)),
    'CHAIN_AUTHORITY',
  );
  const { owner, phone } = withPhone();
  t.equal(outcome(owner, owner.extend(LATEST, phone), NOW + DEVICE_LIFE_MAX_MS), 'CHAIN_EXPIRED');
  for (const by of [owner.passkey, phone]) {
    const ended = owner.fork();
    ended.append(ended.change({ devices: [phone.id] }, by));
    t.equal(outcome(ended, ended.extend(LATEST, phone)), 'CHAIN_EXPIRED');
  }
});
