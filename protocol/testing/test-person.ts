// A user for tests, with a passkey, devices and a user chain. Envelopes are built without checks, so that tests can
// also build invalid ones; only append() validates them.

import { randomBytes } from 'node:crypto';
import {
  type Author,
  type Bytes,
  type Capability,
  chainEntryHash,
  DEVICE_LIFE_MAX_MS,
  type DeviceAdd,
  ENROLMENT_LIFE_MAX_MS,
  EXPIRY_MARGIN_MS,
  encodeCbor,
  encodeEnrolment,
  encodeEnvelope,
  enrolmentChallenge,
  type Head,
  paperKeyHash,
  type Ref,
  type Signature,
  type StoredChainEntry,
  signInput,
  TEMPORARY_DEVICE_LIFE_MAX_MS,
  type UserChange,
  type UserState,
  validateUserChainEntry,
} from '../src/index.ts';
import { createTestDevice, type TestDevice, type TestKey } from './test-device.ts';
import { createTestPasskey, type TestPasskey, type TestPasskeyOptions } from './test-passkey.ts';
import { verifyChecks } from './verify-checks.ts';

export interface TestPersonOptions extends TestPasskeyOptions {
  readonly nowMs?: number;
  readonly policy?: 0 | 1;
  readonly device?: TestDevice;
  /** The hash of a paper key that the genesis names. */
  readonly recovery?: Bytes;
}

export interface DeviceAddOptions {
  /** Who signs the statement that adds the device. Default: the passkey. */
  readonly by?: 'passkey' | 'passkey+device' | TestDevice | TestKey;
  readonly device?: TestDevice;
  readonly capability?: Capability;
  readonly expiry?: number;
  readonly certificateExpiry?: number;
  /** The page on which the passkey signs. Default: the one on which it was made. */
  readonly origin?: string;
  readonly nowMs?: number;
}

export interface TestPerson {
  readonly passkey: TestPasskey;
  /** The first device. */
  readonly device: TestDevice;
  readonly salt: Bytes;
  readonly handle: Bytes;
  readonly ref: Ref;
  /** The genesis' envelope. */
  readonly genesis: Bytes;
  /** All chain entries so far, as a server would store and send them. */
  readonly links: readonly StoredChainEntry[];
  readonly state: UserState;
  readonly head: Head;
  /** The author field for an entry of a pool's chain; it cites the person's newest chain entry. Default: the first device. */
  author(device?: TestDevice): Author;
  /** An envelope that adds a device after the newest chain entry. Does not append it. */
  deviceAdd(options?: DeviceAddOptions): { readonly envelope: Bytes; readonly device: TestDevice };
  /** An envelope with `user.change` after the newest chain entry. Signed by the passkey if no other signer is given. */
  change(change: AccountChange, by?: TestPasskey | TestDevice | TestKey): Bytes;
  /** An envelope in which a device extends its sign-in, after the newest chain entry. Default: the first device. */
  extend(expiry: number, device?: TestDevice): Bytes;
  /** Validates and appends an envelope. Throws if it is refused. */
  append(envelope: Bytes, timeMs?: number): void;
  /** A copy with the same keys and chain entries, whose chain can then continue differently. */
  fork(): TestPerson;
}

export type AccountChange = Pick<UserChange, 'add' | 'passkeys' | 'devices' | 'recovery'> & {
  /** The new paper key, which signs too. */
  readonly paper?: TestKey;
};

/** Signs the statement's bytes (tag stmt) as this device. */
export function deviceSignature(device: TestDevice, chainEntry: Bytes): Signature {
  return { by: 'device', device: device.id, sig: device.sign(signInput('stmt', chainEntry)) };
}

export function createTestPerson(options: TestPersonOptions = {}): TestPerson {
  const { nowMs = Date.now(), policy = 0, device = createTestDevice(), recovery } = options;
  const passkey = createTestPasskey(options);
  const salt = new Uint8Array(randomBytes(16));
  const chainEntry = encodeCbor({
    v: 1,
    kind: 'user.genesis',
    salt,
    credential: passkey.credential,
    device: device.keys,
    expiry: nowMs + DEVICE_LIFE_MAX_MS - EXPIRY_MARGIN_MS,
    policy,
    ...(recovery === undefined ? {} : { recovery }),
  });
  const genesis = encodeEnvelope({
    v: 1,
    link: chainEntry,
    sigs: [deviceSignature(device, chainEntry)],
  });
  const first = validateUserChainEntry(undefined, genesis, nowMs);
  if (!first.ok) throw new Error(`${first.code}: ${first.detail}`);
  const owner = { passkey, device, salt, genesis, nowMs };
  return personWith(owner, [{ envelope: genesis, time: nowMs }], first.value.state);
}

interface Owner extends Pick<TestPerson, 'passkey' | 'device' | 'salt' | 'genesis'> {
  readonly nowMs: number;
}

function personWith(owner: Owner, before: readonly StoredChainEntry[], at: UserState): TestPerson {
  const { passkey, device, salt, genesis, nowMs } = owner;
  const chainEntries = [...before];
  let state = at;
  return {
    passkey,
    device,
    salt,
    genesis,
    links: chainEntries,
    append: (envelope, timeMs = nowMs) => {
      const checked = validateUserChainEntry(state, envelope, timeMs);
      if (!checked.ok) throw new Error(`${checked.code}: ${checked.detail}`);
      if (!verifyChecks(checked.value.checks)) throw new Error('a signature is invalid');
      state = checked.value.state;
      chainEntries.push({ envelope, time: timeMs });
    },
    fork: () => personWith(owner, chainEntries, state),
    handle: at.handle,
    ref: at.ref,
    get state() {
      return state;
    },
    get head(): Head {
      return [state.seq, state.head];
    },
    author: (by = device) => ({ user: state.ref, head: [state.seq, state.head], device: by.id }),
    deviceAdd: (add = {}) => buildDeviceAdd(state, { passkey, device, nowMs }, add),
    extend(expiry, by = device) {
      const place = { v: 1, user: state.ref, seq: state.seq + 1, prev: state.head, time: nowMs };
      const chainEntry = encodeCbor({ ...place, kind: 'device.extend', device: by.id, expiry });
      return encodeEnvelope({ v: 1, link: chainEntry, sigs: [deviceSignature(by, chainEntry)] });
    },
    change: (change, by = passkey) => buildChange(state, nowMs, change, by),
  };
}

function buildChange(
  { ref: user, seq, head: prev }: UserState,
  time: number,
  { paper, ...change }: AccountChange,
  by: TestPasskey | TestDevice | TestKey,
): Bytes {
  const place = { v: 1, kind: 'user.change', user, seq: seq + 1, prev, time };
  const recovery = paper === undefined ? {} : { recovery: paperKeyHash(paper.point) };
  const chainEntry = encodeCbor({ ...place, ...change, ...recovery });
  const possession = paper === undefined ? [] : [paperKeySignature(paper, chainEntry)];
  return encodeEnvelope({
    v: 1,
    link: chainEntry,
    sigs: [signatureBy(by, chainEntry), ...possession],
  });
}

function signatureBy(by: TestPasskey | TestDevice | TestKey, chainEntry: Bytes): Signature {
  if ('assert' in by) {
    return {
      by: 'passkey',
      credential: by.credential.id,
      ...by.assert(chainEntryHash(chainEntry)),
    };
  }
  return 'id' in by ? deviceSignature(by, chainEntry) : paperKeySignature(by, chainEntry);
}

/** The signature of a paper key with this key pair. */
export function paperKeySignature(key: TestKey, chainEntry: Bytes): Signature {
  return { by: 'recovery', key: key.point, sig: key.sign(signInput('stmt', chainEntry)) };
}

function buildDeviceAdd(
  state: UserState,
  owner: { readonly passkey: TestPasskey; readonly device: TestDevice; readonly nowMs: number },
  options: DeviceAddOptions,
): { envelope: Bytes; device: TestDevice } {
  const { by = 'passkey', device = createTestDevice(), capability = 'full' } = options;
  const { nowMs = owner.nowMs } = options;
  const lifeMaxMs = capability === 'full' ? DEVICE_LIFE_MAX_MS : TEMPORARY_DEVICE_LIFE_MAX_MS;
  const certificate = encodeEnrolment({
    v: 1,
    kind: 'enrol',
    device: device.keys,
    capability,
    expiry: options.certificateExpiry ?? nowMs + ENROLMENT_LIFE_MAX_MS - EXPIRY_MARGIN_MS,
  });
  const challenge = enrolmentChallenge(certificate);
  const byPasskey = by === 'passkey' || by === 'passkey+device';
  const statement: DeviceAdd = {
    v: 1,
    kind: 'device.add',
    user: state.ref,
    seq: state.seq + 1,
    prev: state.head,
    time: nowMs,
    device: device.keys,
    capability,
    expiry: options.expiry ?? nowMs + lifeMaxMs - EXPIRY_MARGIN_MS,
    ...(byPasskey ? { enrol: challenge } : {}),
  };
  const chainEntry = encodeCbor(statement);
  const sigs: Signature[] = [];
  if (byPasskey) {
    const { credential, assert } = owner.passkey;
    sigs.push({
      by: 'passkey',
      credential: credential.id,
      ...assert(challenge, { client: { origin: options.origin ?? credential.origins[0] } }),
      enrol: certificate,
    });
  }
  if (by === 'passkey+device') sigs.push(deviceSignature(owner.device, chainEntry));
  else if (by !== 'passkey') sigs.push(signatureBy(by, chainEntry));
  const own = device.sign(signInput('stmt', chainEntry));
  return { envelope: encodeEnvelope({ v: 1, link: chainEntry, own, sigs }), device };
}
