// Validates `user.change`, with which a user adds a passkey, removes passkeys, revokes devices, or replaces the paper
// key. A passkey or the paper key signs the statement, and a new paper key must sign as well. A device alone may only
// sign itself out, so that a stolen device cannot take over the account.

import { type Bytes, equalBytes } from '../encoding/bytes.ts';
import { signInput } from '../encoding/hash.ts';
import { accept, type Refusal, type Result, refuse } from '../encoding/result.ts';
import { USER_PASSKEYS_MAX } from '../limits.ts';
import { credentialProblem } from './credential.ts';
import type { OpenUserEnvelope } from './envelope.ts';
import { NO_PAPER_KEY, paperSignature } from './paper-key.ts';
import { validateChainAssertion } from './passkey-assertion.ts';
import { findDevice, isDeviceActive, nextPosition } from './position.ts';
import type { DeviceEntry, UserState } from './state-rows.ts';
import type { Credential, UserChange, UserStatement } from './statements.ts';
import type { SignatureCheck, ValidatedChainEntry } from './validated-chain-entry.ts';

type EndedBy = NonNullable<DeviceEntry['ended']>['by'];

export function validateUserChange(
  state: UserState,
  opened: OpenUserEnvelope,
  statement: UserChange,
  logTimeMs: number,
): Result<ValidatedChainEntry<UserState, UserStatement>> {
  const chainEntry = { ref: statement.user, seq: statement.seq, prev: statement.prev };
  const position = nextPosition(state, opened, chainEntry, logTimeMs);
  if (!position.ok) return position;
  const signer = requiredSignature(state, opened, statement, position.value.timeMs);
  if (!signer.ok) return signer;
  const { by, check } = signer.value;
  const possession = newPaperKeySignature(opened, statement);
  if (!possession.ok) return possession;
  const checks = [check, ...possession.value];
  const devices = revokeDevices(state, statement, by);
  if (!devices.ok) return devices;
  const credentials = changedPasskeys(state.credentials, statement);
  if (!credentials.ok) return credentials;
  const { recovery: _hash, recoverySeq: _seq, ...rest } = state;
  const next: UserState = {
    ...rest,
    ...position.value,
    credentials: credentials.value,
    devices: devices.value,
    ...paperKeyAfter(state, statement),
  };
  const refusal = refuseHalfClosed(next);
  if (refusal !== undefined) return refusal;
  const { seq } = statement;
  return accept({ state: next, statement, seq, hash: opened.hash, checks, clusterVersion: 2 });
}

/**
 * Checks the first signature, which must be by a passkey (with the chain entry's hash as challenge), by the paper key,
 * or by a device that signs itself out.
 */
function requiredSignature(
  state: UserState,
  { envelope, hash }: OpenUserEnvelope,
  statement: UserChange,
  nowMs: number,
): Result<{ readonly by: EndedBy; readonly check: SignatureCheck }> {
  const { add, passkeys, devices, recovery } = statement;
  if ((add ?? passkeys ?? devices ?? recovery) === undefined) {
    return refuse('CHAIN_MALFORMED', 'the link changes nothing');
  }
  const [signature] = envelope.sigs;
  const count = setsPaperKey(statement) ? 2 : 1;
  if (signature === undefined || envelope.sigs.length !== count || envelope.own !== undefined) {
    return refuse('CHAIN_AUTHORITY', 'the link does not have exactly the signatures that it needs');
  }
  switch (signature.by) {
    case 'passkey': {
      if (signature.enrol !== undefined) {
        return refuse('CHAIN_MALFORMED', 'the passkey signed a certificate and not the link');
      }
      const credential = state.credentials.find(({ id }) => equalBytes(id, signature.credential));
      if (credential === undefined)
        return refuse('CHAIN_AUTHORITY', 'signed by an unknown passkey');
      return signedBy('passkey', validateChainAssertion(credential, hash, signature));
    }
    case 'recovery':
      return signedBy('recovery', paperSignature(state, envelope, signature));
    case 'device': {
      const [only, ...others] = devices ?? [];
      const leaves =
        only !== undefined && others.length === 0 && equalBytes(only, signature.device);
      if (!leaves || (add ?? passkeys ?? recovery) !== undefined) {
        return refuse('CHAIN_AUTHORITY', 'a device alone may only sign itself out');
      }
      const device = findDevice(state, signature.device);
      if (device === undefined) return refuse('CHAIN_AUTHORITY', 'signed by an unknown device');
      if (!isDeviceActive(device, nowMs)) {
        return refuse('CHAIN_EXPIRED', 'the device has expired or was shut out');
      }
      const message = signInput('stmt', envelope.link);
      const check = { kind: 'p256', point: device.keys.sign, message, signature: signature.sig };
      return accept({ by: 'device', check: check as SignatureCheck });
    }
    case 'invite':
      return refuse('CHAIN_AUTHORITY', 'an invite cannot change an account');
  }
}

function setsPaperKey(
  statement: UserChange,
): statement is UserChange & { readonly recovery: Bytes } {
  return statement.recovery !== undefined && !equalBytes(statement.recovery, NO_PAPER_KEY);
}

/**
 * A new paper key must sign the statement too. Otherwise somebody could copy a paper key's hash from another person's
 * chain, and that person's paper key would then recover the wrong account.
 */
function newPaperKeySignature(
  { envelope }: OpenUserEnvelope,
  statement: UserChange,
): Result<readonly SignatureCheck[]> {
  if (!setsPaperKey(statement)) return accept([]);
  const [, signature] = envelope.sigs;
  if (signature?.by !== 'recovery') {
    return refuse('CHAIN_AUTHORITY', 'the new paper key has not signed');
  }
  const signed = paperSignature(statement, envelope, signature);
  return signed.ok ? accept([signed.value]) : signed;
}

function paperKeyAfter(
  { recovery, recoverySeq }: UserState,
  statement: UserChange,
): Pick<UserState, 'recovery' | 'recoverySeq'> {
  if (setsPaperKey(statement)) return { recovery: statement.recovery, recoverySeq: statement.seq };
  if (statement.recovery !== undefined || recovery === undefined) return {};
  return recoverySeq === undefined ? { recovery } : { recovery, recoverySeq };
}

function signedBy(
  by: EndedBy,
  check: Result<SignatureCheck>,
): Result<{ readonly by: EndedBy; readonly check: SignatureCheck }> {
  return check.ok ? accept({ by, check: check.value }) : check;
}

/**
 * A device that signed itself out can still be revoked by a passkey or the paper key. Otherwise a thief could sign a
 * stolen device out to keep its records valid for ever.
 */
function revokeDevices(
  state: UserState,
  { devices: ids = [], seq }: UserChange,
  by: EndedBy,
): Result<readonly DeviceEntry[]> {
  const devices = [...state.devices];
  for (const id of ids) {
    const at = devices.findIndex((device) => equalBytes(device.id, id));
    const device = devices[at];
    if (device === undefined) return refuse('CHAIN_UNKNOWN', 'no such device');
    if (device.ended !== undefined && (device.ended.by !== 'device' || by === 'device')) {
      return refuse('CHAIN_USED', 'the device was shut out before');
    }
    devices[at] = { ...device, ended: { seq, by } };
  }
  return accept(devices);
}

function changedPasskeys(
  before: readonly Credential[],
  { passkeys: ids = [], add }: UserChange,
): Result<readonly Credential[]> {
  const removed = (credential: Credential) =>
    ids.some((id: Bytes) => equalBytes(id, credential.id));
  const credentials = before.filter((credential) => !removed(credential));
  if (before.length - credentials.length !== ids.length) {
    return refuse('CHAIN_UNKNOWN', 'no such passkey, or one is named twice');
  }
  if (add === undefined) return accept(credentials);
  const problem = credentialProblem(add);
  if (problem !== undefined) return refuse('CHAIN_MALFORMED', problem);
  if (credentials.some(({ id }) => equalBytes(id, add.id))) {
    return refuse('CHAIN_USED', 'the account has this passkey already');
  }
  if (credentials.length >= USER_PASSKEYS_MAX) return refuse('CHAIN_QUOTA', 'too many passkeys');
  return accept([...credentials, add]);
}

/** The last passkey may only be removed together with all active devices and the paper key, which closes the account. */
function refuseHalfClosed({
  credentials,
  devices,
  recovery,
  timeMs,
}: UserState): Refusal | undefined {
  if (credentials.length > 0) return undefined;
  const isClosed = recovery === undefined && !devices.some((it) => isDeviceActive(it, timeMs));
  return isClosed
    ? undefined
    : refuse(
        'CHAIN_AUTHORITY',
        'the last passkey can only be removed with all devices and the paper key',
      );
}
