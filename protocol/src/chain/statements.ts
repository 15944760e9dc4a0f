// The fields of every statement in a chain. A statement is encoded as deterministic CBOR; its link hash is its id
// and the `prev` of the next statement. Readers accept exactly these fields and kinds. A reader stops at an unknown
// kind, because that statement may have revoked a right.

import {
  array,
  bytes,
  bytesUpTo,
  headShape,
  map,
  oneOf,
  refShape,
  type ShapeType,
  text,
  tuple,
  twoVersions,
  uint,
  union,
} from '../encoding/shape.ts';
import {
  COSE_KEY_BYTES_MAX,
  CREDENTIAL_ID_BYTES_MAX,
  CREDENTIAL_ORIGINS_MAX,
  DISPLAY_NAME_BYTES_MAX,
  EARLY_LOG_ENDS_MAX,
  ENROLMENT_BYTES_MAX,
  INVITE_USES_MAX,
  LOG_ENDS_MAX,
  POOL_NAME_BYTES_MAX,
  STATEMENT_BYTES_MAX,
  USER_DEVICES_MAX,
  USER_PASSKEYS_MAX,
} from '../limits.ts';

const v = oneOf(1);
/** P-256 point, 65 bytes uncompressed. */
const point = bytes(65);
const successorFields = { seq: uint(), prev: bytes(32), time: uint() };

/** A device: its signing key, its key agreement key, and its kind. Chains hold no device names. */
export const deviceShape = map({
  sign: point,
  ecdh: point,
  kind: oneOf('browser', 'desktop', 'phone', 'anchor'),
});
export type DeviceKeys = ShapeType<typeof deviceShape>;
export type DeviceKind = DeviceKeys['kind'];

export const capabilityShape = oneOf('full', 'temporary');
export type Capability = ShapeType<typeof capabilityShape>;

/** The author of a pool link: the user, the newest link of the user's chain that the device knew, and the device. */
export const authorShape = map({
  user: refShape,
  head: headShape,
  device: bytes(32),
});
export type Author = ShapeType<typeof authorShape>;

export const credentialShape = map({
  id: bytesUpTo(CREDENTIAL_ID_BYTES_MAX, 1),
  /** COSE_Key bytes. */
  key: bytesUpTo(COSE_KEY_BYTES_MAX, 1),
  rpId: text(255),
  /** Sorted; includes the origin of the page that registered the passkey. */
  origins: array(text(255), CREDENTIAL_ORIGINS_MAX, 1),
});
export type Credential = ShapeType<typeof credentialShape>;

export const enrolmentShape = map({
  v,
  kind: oneOf('enrol'),
  device: deviceShape,
  capability: capabilityShape,
  expiry: uint(),
});
/** The certificate that a passkey signs to add a device: its hash is the WebAuthn challenge. */
export type Enrolment = ShapeType<typeof enrolmentShape>;

export const deviceAddShape = map(
  {
    v,
    kind: oneOf('device.add'),
    user: refShape,
    ...successorFields,
    device: deviceShape,
    capability: capabilityShape,
    expiry: uint(),
  },
  /** Hash (tag enrol) of the enrolment certificate; present exactly if a passkey signs. */
  { enrol: bytes(32) },
);
export type DeviceAdd = ShapeType<typeof deviceAddShape>;

export const userStatementShape = union('kind', {
  'user.genesis': map(
    {
      v,
      kind: oneOf('user.genesis'),
      salt: bytes(16),
      credential: credentialShape,
      device: deviceShape,
      expiry: uint(),
      /** Who must sign to add a device. 0: a passkey or a full device. 1: both. */
      policy: oneOf(0, 1),
    },
    { recovery: bytes(32) },
  ),
  'device.add': deviceAddShape,
  /** Level 4. Gives the device that signs it a later expiry. */
  'device.extend': map({
    v,
    kind: oneOf('device.extend'),
    user: refShape,
    ...successorFields,
    device: bytes(32),
    expiry: uint(),
  }),
  /** Level 2. Adds a passkey, removes passkeys, shuts out devices, or replaces the paper key. At least one of these. */
  'user.change': map(
    { v, kind: oneOf('user.change'), user: refShape, ...successorFields },
    {
      add: credentialShape,
      /** Credential ids of the removed passkeys. */
      passkeys: array(bytesUpTo(CREDENTIAL_ID_BYTES_MAX, 1), USER_PASSKEYS_MAX, 1),
      /** Ids of the devices that are shut out. */
      devices: array(bytes(32), USER_DEVICES_MAX, 1),
      /** Hash (tag recovery) of the new paper key's public key; 32 zero bytes remove the paper key. */
      recovery: bytes(32),
    },
  ),
});
export type UserStatement = ShapeType<typeof userStatementShape>;
export type UserGenesis = Extract<UserStatement, { kind: 'user.genesis' }>;
export type DeviceExtend = Extract<UserStatement, { kind: 'device.extend' }>;
export type UserChange = Extract<UserStatement, { kind: 'user.change' }>;

export const poolRoleShape = oneOf('owner', 'member');
export type PoolRole = ShapeType<typeof poolRoleShape>;

/** [incarnation, number of records that count, id of the last of them]. With 0 records, the id is 32 zero bytes. */
export const logEndShape = tuple(bytes(16), uint(), bytes(32));
export type LogEnd = ShapeType<typeof logEndShape>;

/** [device, incarnation, number of records that count, id of the last of them] */
export const deviceLogEndShape = tuple(bytes(32), bytes(16), uint(), bytes(32));
export type DeviceLogEnd = ShapeType<typeof deviceLogEndShape>;

const endFields = {
  kind: oneOf('pool.end'),
  pool: refShape,
  ...successorFields,
  author: authorShape,
  user: refShape,
};

export const poolStatementShape = union('kind', {
  'pool.genesis': map({
    v,
    kind: oneOf('pool.genesis'),
    salt: bytes(16),
    author: authorShape,
  }),
  'pool.invite': map(
    {
      v,
      kind: oneOf('pool.invite'),
      pool: refShape,
      ...successorFields,
      author: authorShape,
      /** Public key of the invite. The private key is only in the fragment of the invite link. */
      key: point,
      role: poolRoleShape,
      /** How many people it admits. More than one only from level 2 on. */
      uses: uint(INVITE_USES_MAX),
      expiry: uint(),
      /** 1 is refused: no kind of statement can approve a join yet. */
      approval: oneOf(0, 1),
    },
    {
      /** Level 4. The pool hides its history from whoever joins with this invite. */
      hides: oneOf(1),
      /** Level 4. The ids of the only users who may join, one for each use. */
      for: array(bytes(32), INVITE_USES_MAX, 1),
    },
  ),
  'pool.join': map({
    v,
    kind: oneOf('pool.join'),
    pool: refShape,
    ...successorFields,
    author: authorShape,
    /** Link hash of the invite. */
    invite: bytes(32),
  }),
  /**
   * Ends the membership of `user`, or only that of one device that the user's chain has shut out. `logs` says where their logs
   * end. Version 1 belongs to level 2, and version 2 to level 4.
   */
  'pool.end': twoVersions(
    map({ v, ...endFields, logs: array(logEndShape, EARLY_LOG_ENDS_MAX) }, { device: bytes(32) }),
    map(
      { v: oneOf(2), ...endFields, logs: array(deviceLogEndShape, LOG_ENDS_MAX) },
      {
        device: bytes(32),
        /** Ids of the rulings that list the logs for which `logs` has no room. */
        rulings: array(bytes(32), LOG_ENDS_MAX, 1),
      },
    ),
  ),
  /** Level 2. Makes a member an owner, or an owner a member. */
  'pool.role': map({
    v,
    kind: oneOf('pool.role'),
    pool: refShape,
    ...successorFields,
    author: authorShape,
    user: refShape,
    role: poolRoleShape,
  }),
  /** Level 2. Nobody can use the invite any more. */
  'pool.withdraw': map({
    v,
    kind: oneOf('pool.withdraw'),
    pool: refShape,
    ...successorFields,
    author: authorShape,
    /** Link hash of the invite. */
    invite: bytes(32),
  }),
});
export type PoolStatement = ShapeType<typeof poolStatementShape>;
export type PoolGenesis = Extract<PoolStatement, { kind: 'pool.genesis' }>;
export type PoolInvite = Extract<PoolStatement, { kind: 'pool.invite' }>;
export type PoolJoin = Extract<PoolStatement, { kind: 'pool.join' }>;
export type PoolEnd = Extract<PoolStatement, { kind: 'pool.end' }>;
export type PoolRoleChange = Extract<PoolStatement, { kind: 'pool.role' }>;
export type PoolWithdraw = Extract<PoolStatement, { kind: 'pool.withdraw' }>;

export const signatureShape = union('by', {
  passkey: map(
    {
      by: oneOf('passkey'),
      credential: bytesUpTo(CREDENTIAL_ID_BYTES_MAX, 1),
      authData: bytesUpTo(2048, 37),
      clientData: bytesUpTo(4096, 1),
      sig: bytesUpTo(1024, 1),
    },
    /** The enrolment certificate's bytes. */
    { enrol: bytesUpTo(ENROLMENT_BYTES_MAX, 1) },
  ),
  recovery: map({ by: oneOf('recovery'), key: point, sig: bytes(64) }),
  invite: map({ by: oneOf('invite'), sig: bytes(64) }),
  device: map({ by: oneOf('device'), device: bytes(32), sig: bytes(64) }),
});
export type Signature = ShapeType<typeof signatureShape>;
export type PasskeySignature = Extract<Signature, { by: 'passkey' }>;

export const envelopeShape = map(
  { v, link: bytesUpTo(STATEMENT_BYTES_MAX, 1), sigs: array(signatureShape, 2, 1) },
  /** The new device's own signature over the link, if the link adds a device. */
  { own: bytes(64) },
);
export type Envelope = ShapeType<typeof envelopeShape>;

/** The contents of an invite link's fragment, which is the base64url of this map's CBOR. */
export const inviteLinkShape = map(
  { v: oneOf(1, 2), realm: bytes(32), pool: refShape, priv: bytes(32), pub: point },
  /** Only with v 2: what the sender calls the pool and themselves. Nobody has checked these names. */
  { name: text(POOL_NAME_BYTES_MAX), by: text(DISPLAY_NAME_BYTES_MAX) },
);
export type InviteLink = ShapeType<typeof inviteLinkShape>;
