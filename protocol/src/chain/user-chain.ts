// Validates the entries of a user's chain, which define the user's devices and passkeys. Validation is pure: the same
// state, bytes and log time give the same result on every node and in every client.

import { type Bytes, equalBytes } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { signInput } from '../encoding/hash.ts';
import { accept, type Refusal, type Result, refuse } from '../encoding/result.ts';
import {
  DEVICE_EXTENSION_MAX_MS,
  DEVICE_LIFE_MAX_MS,
  ENROLMENT_BYTES_MAX,
  ENROLMENT_LIFE_MAX_MS,
  TEMPORARY_DEVICE_LIFE_MAX_MS,
  USER_DEVICES_MAX,
} from '../limits.ts';
import { credentialProblem } from './credential.ts';
import { type OpenUserEnvelope, peekUserStatement } from './envelope.ts';
import { deviceId, userHandle } from './ids.ts';
import { isP256Point } from './p256-point.ts';
import { paperSignature } from './paper-key.ts';
import {
  assertionOrigin,
  enrolmentChallenge,
  validateChainAssertion,
} from './passkey-assertion.ts';
import {
  checkExpiry,
  findDevice,
  firstPosition,
  hasSigners,
  isDeviceActive,
  nextPosition,
  requireSigningDevice,
} from './position.ts';
import type { DeviceEntry, UserState } from './state-rows.ts';
import {
  type DeviceAdd,
  type DeviceExtend,
  type DeviceKeys,
  enrolmentSchema,
  type PasskeySignature,
  type UserGenesis,
  type UserStatement,
} from './statements.ts';
import { validateUserChange } from './user-change.ts';
import type { SignatureCheck, ValidatedChainEntry } from './validated-chain-entry.ts';

export type ValidatedUserChainEntry = ValidatedChainEntry<UserState, UserStatement>;

/**
 * Decides whether this envelope may be the next entry of the user's chain, or the first entry if `state` is undefined.
 * The returned state is valid only if all returned signatures verify. Never throws.
 */
export function validateUserChainEntry(
  state: UserState | undefined,
  envelopeBytes: Bytes,
  logTimeMs: number,
): Result<ValidatedUserChainEntry> {
  const opened = peekUserStatement(envelopeBytes);
  if (!opened.ok) return opened;
  const { statement } = opened.value;
  if (statement.kind === 'user.genesis') {
    return state === undefined
      ? validateGenesis(opened.value, statement, logTimeMs)
      : refuse('CHAIN_CONFLICT', 'the chain has a genesis already');
  }
  if (state === undefined) return refuse('CHAIN_UNKNOWN', 'no such user');
  if (statement.kind === 'device.extend')
    return validateDeviceExtend(state, opened.value, statement, logTimeMs);
  return statement.kind === 'device.add'
    ? validateDeviceAdd(state, opened.value, statement, logTimeMs)
    : validateUserChange(state, opened.value, statement, logTimeMs);
}

function validateGenesis(
  opened: OpenUserEnvelope,
  statement: UserGenesis,
  logTimeMs: number,
): Result<ValidatedUserChainEntry> {
  const { envelope, hash, user } = opened;
  const { credential, device, expiry, policy, salt, recovery } = statement;
  const problem = keyProblem(device) ?? credentialProblem(credential);
  if (problem !== undefined) return refuse('CHAIN_MALFORMED', problem);
  const expiryRefusal = checkExpiry('device', expiry, logTimeMs, DEVICE_LIFE_MAX_MS);
  if (expiryRefusal !== undefined) return expiryRefusal;
  const id = deviceId(device.sign);
  const [signature] = envelope.sigs;
  if (
    envelope.own !== undefined ||
    !hasSigners(envelope.sigs, 'device') ||
    signature?.by !== 'device' ||
    !equalBytes(signature.device, id)
  ) {
    return refuse('CHAIN_AUTHORITY', 'a genesis must be signed by its own device alone');
  }
  const message = signInput('stmt', envelope.link);
  const checks = [deviceSignature(device, message, signature.sig)];
  const first: DeviceEntry = { id, keys: device, capability: 'full', expiry, addedSeq: 0 };
  const state: UserState = {
    ...firstPosition(user, opened, logTimeMs),
    handle: userHandle(device.sign, salt),
    policy,
    credentials: [credential],
    devices: [first],
    ...(recovery === undefined ? {} : { recovery }),
  };
  return accept({ state, statement, seq: 0, hash, checks, clusterVersion: 1 });
}

function validateDeviceAdd(
  state: UserState,
  opened: OpenUserEnvelope,
  statement: DeviceAdd,
  logTimeMs: number,
): Result<ValidatedUserChainEntry> {
  const chainEntry = { ref: statement.user, seq: statement.seq, prev: statement.prev };
  const position = nextPosition(state, opened, chainEntry, logTimeMs);
  if (!position.ok) return position;
  const nowMs = position.value.timeMs;
  const id = deviceId(statement.device.sign);
  const deviceRefusal = checkNewDevice(state, statement, id, nowMs);
  if (deviceRefusal !== undefined) return deviceRefusal;
  const { own, link: chainEntryBytes } = opened.envelope;
  if (own === undefined) return refuse('CHAIN_MALFORMED', 'the new device has not signed');
  const authority = requiredSignatures(state, opened, statement, nowMs);
  if (!authority.ok) return authority;
  const message = signInput('stmt', chainEntryBytes);
  const checks = [deviceSignature(statement.device, message, own), ...authority.value];
  const { device: keys, capability, expiry, seq } = statement;
  const device: DeviceEntry = { id, keys, capability, expiry, addedSeq: seq };
  const next = { ...state, ...position.value, devices: [...state.devices, device] };
  const clusterVersion = clusterVersionOfDeviceAdd(state, opened, nowMs);
  return accept({ state: next, statement, seq, hash: opened.hash, checks, clusterVersion });
}

/**
 * Only the device itself may sign its extension, and only while it is active, so expired or revoked keys never become
 * valid again.
 */
function validateDeviceExtend(
  state: UserState,
  opened: OpenUserEnvelope,
  statement: DeviceExtend,
  logTimeMs: number,
): Result<ValidatedUserChainEntry> {
  const { user: ref, seq, prev, device: id, expiry } = statement;
  const position = nextPosition(state, opened, { ref, seq, prev }, logTimeMs);
  if (!position.ok) return position;
  const { sigs, own, link: chainEntry } = opened.envelope;
  const [signature] = sigs;
  if (
    own !== undefined ||
    sigs.length !== 1 ||
    signature?.by !== 'device' ||
    !equalBytes(signature.device, id)
  ) {
    return refuse('CHAIN_AUTHORITY', 'an extension must be signed by its device alone');
  }
  const nowMs = position.value.timeMs;
  const signer = requireSigningDevice(state, id, nowMs);
  if (!signer.ok) return signer;
  if (expiry <= signer.value.expiry)
    return refuse('CHAIN_USED', 'the device lasts this long already');
  const expiryRefusal = checkExpiry('device', expiry, nowMs, DEVICE_EXTENSION_MAX_MS);
  if (expiryRefusal !== undefined) return expiryRefusal;
  const devices = state.devices.map((it) => (it === signer.value ? { ...it, expiry } : it));
  const checks = [deviceSignature(signer.value.keys, signInput('stmt', chainEntry), signature.sig)];
  const next = { ...state, ...position.value, devices };
  return accept({ state: next, statement, seq, hash: opened.hash, checks, clusterVersion: 4 });
}

function checkNewDevice(
  state: UserState,
  statement: DeviceAdd,
  id: Bytes,
  nowMs: number,
): Refusal | undefined {
  const problem = keyProblem(statement.device);
  if (problem !== undefined) return refuse('CHAIN_MALFORMED', problem);
  if (findDevice(state, id) !== undefined) {
    return refuse('CHAIN_USED', 'this device was added before');
  }
  const active = state.devices.filter((device) => isDeviceActive(device, nowMs));
  if (active.length >= USER_DEVICES_MAX) return refuse('CHAIN_QUOTA', 'too many devices');
  const lifeMaxMs =
    statement.capability === 'full' ? DEVICE_LIFE_MAX_MS : TEMPORARY_DEVICE_LIFE_MAX_MS;
  return checkExpiry('device', statement.expiry, nowMs, lifeMaxMs);
}

/**
 * Returns 2 if release 0.1.0 would refuse the chain entry, and 1 otherwise. That release counts expired full devices
 * towards the limit, and knows neither the paper key nor related origins.
 */
function clusterVersionOfDeviceAdd(
  state: UserState,
  { envelope }: OpenUserEnvelope,
  nowMs: number,
): number {
  const counted = state.devices.filter(
    ({ capability, expiry }) => capability === 'full' || expiry > nowMs,
  );
  const [first] = envelope.sigs;
  const isNewSigner =
    first?.by === 'recovery' || (first?.by === 'passkey' && !isOriginListed(state, first));
  return counted.length >= USER_DEVICES_MAX || isNewSigner ? 2 : 1;
}

/** Returns true if the passkey signed on an origin that its credential lists, as the rules of 0.1.0 demand. */
export function isOriginListed({ credentials }: UserState, signature: PasskeySignature): boolean {
  const credential = credentials.find(({ id }) => equalBytes(id, signature.credential));
  return credential?.origins.includes(assertionOrigin(signature)) === true;
}

/**
 * Requires the signature of a passkey or a full device. Policy 1 requires both, with the passkey's signature first. The
 * paper key alone always suffices.
 */
function requiredSignatures(
  state: UserState,
  opened: OpenUserEnvelope,
  statement: DeviceAdd,
  nowMs: number,
): Result<readonly SignatureCheck[]> {
  const { sigs, link: chainEntry } = opened.envelope;
  const allowed =
    hasSigners(sigs, 'recovery') ||
    (state.policy === 1
      ? hasSigners(sigs, 'passkey', 'device')
      : hasSigners(sigs, 'passkey') || hasSigners(sigs, 'device'));
  if (!allowed) return refuse('CHAIN_AUTHORITY', 'the signers have no right to add a device');
  if (sigs[0]?.by !== 'passkey' && statement.enrol !== undefined) {
    return refuse('CHAIN_MALFORMED', 'the link names a certificate, but no passkey signed it');
  }
  const checks: SignatureCheck[] = [];
  for (const signature of sigs) {
    if (signature.by === 'passkey') {
      const checked = validateEnrolment(state, statement, signature, nowMs);
      if (!checked.ok) return checked;
      checks.push(checked.value);
    } else if (signature.by === 'device') {
      const signer = requireSigningDevice(state, signature.device, nowMs);
      if (!signer.ok) return signer;
      checks.push(deviceSignature(signer.value.keys, signInput('stmt', chainEntry), signature.sig));
    } else if (signature.by === 'recovery') {
      const checked = paperSignature(state, opened.envelope, signature);
      if (!checked.ok) return checked;
      checks.push(checked.value);
    }
  }
  return accept(checks);
}

/** The passkey must have signed a certificate for exactly the device that the statement adds. */
function validateEnrolment(
  state: UserState,
  statement: DeviceAdd,
  signature: PasskeySignature,
  nowMs: number,
): Result<SignatureCheck> {
  const { enrol: certificateBytes } = signature;
  if (certificateBytes === undefined || statement.enrol === undefined) {
    return refuse('CHAIN_MALFORMED', 'a passkey must sign an enrolment certificate');
  }
  const decoded = decodeCbor(certificateBytes, enrolmentSchema, ENROLMENT_BYTES_MAX);
  if (!decoded.ok) return refuse('CHAIN_MALFORMED', decoded.detail);
  const certificate = decoded.value;
  const challenge = enrolmentChallenge(certificateBytes);
  const sameDevice = equalBytes(encodeCbor(certificate.device), encodeCbor(statement.device));
  if (
    !equalBytes(challenge, statement.enrol) ||
    !sameDevice ||
    certificate.capability !== statement.capability
  ) {
    return refuse('CHAIN_AUTHORITY', 'the certificate is for another device');
  }
  const expiryRefusal = checkExpiry(
    'certificate',
    certificate.expiry,
    nowMs,
    ENROLMENT_LIFE_MAX_MS,
  );
  if (expiryRefusal !== undefined) return expiryRefusal;
  const credential = state.credentials.find(({ id }) => equalBytes(id, signature.credential));
  if (credential === undefined) return refuse('CHAIN_AUTHORITY', 'signed by an unknown passkey');
  return validateChainAssertion(credential, challenge, signature);
}

function keyProblem(keys: DeviceKeys): string | undefined {
  return isP256Point(keys.sign) && isP256Point(keys.ecdh)
    ? undefined
    : 'a device key is not a P-256 point';
}

function deviceSignature(keys: DeviceKeys, message: Bytes, signature: Bytes): SignatureCheck {
  return { kind: 'p256', point: keys.sign, message, signature };
}
