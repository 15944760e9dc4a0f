// Defines the fields of every statement in a chain. A statement is encoded as deterministic CBOR; its hash is its id
// and the `prev` of the next statement. Readers accept exactly these fields and kinds. A reader stops at an unknown
// kind, because that statement may have revoked a right.

import {
  array,
  bytes,
  bytesUpTo,
  headSchema,
  map,
  oneOf,
  refSchema,
  type SchemaType,
  text,
  tuple,
  twoVersions,
  uint,
  union,
} from '../encoding/schema.ts';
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
/** A public key is an uncompressed P-256 point. */
const point = bytes(65);
const successorFields = { seq: uint(), prev: bytes(32), time: uint() };

/** A chain stores a device's signing key, key agreement key and kind, but never its name. */
export const deviceSchema = map({
  sign: point,
  ecdh: point,
  kind: oneOf('browser', 'desktop', 'phone', 'anchor'),
});
export type DeviceKeys = SchemaType<typeof deviceSchema>;
export type DeviceKind = DeviceKeys['kind'];

export const capabilitySchema = oneOf('full', 'temporary');
export type Capability = SchemaType<typeof capabilitySchema>;

/**
 * Identifies the author of an entry in a pool's chain: the user, the newest head of the user's chain that the device
 * knew, and the device.
 */
export const authorSchema = map({
  user: refSchema,
  head: headSchema,
  device: bytes(32),
});
export type Author = SchemaType<typeof authorSchema>;

export const credentialSchema = map({
  id: bytesUpTo(CREDENTIAL_ID_BYTES_MAX, 1),
  /** The passkey's public key, as COSE_Key bytes. */
  key: bytesUpTo(COSE_KEY_BYTES_MAX, 1),
  rpId: text(255),
  /** The list is sorted, and includes the origin of the page that registered the passkey. */
  origins: array(text(255), CREDENTIAL_ORIGINS_MAX, 1),
});
export type Credential = SchemaType<typeof credentialSchema>;

export const enrolmentSchema = map({
  v,
  kind: oneOf('enrol'),
  device: deviceSchema,
  capability: capabilitySchema,
  expiry: uint(),
});
/** The certificate that a passkey signs to add a device: its hash is the WebAuthn challenge. */
export type Enrolment = SchemaType<typeof enrolmentSchema>;

export const deviceAddSchema = map(
  {
    v,
    kind: oneOf('device.add'),
    user: refSchema,
    ...successorFields,
    device: deviceSchema,
    capability: capabilitySchema,
    expiry: uint(),
  },
  /** The hash (tag `enrol`) of the enrolment certificate. The field is present if and only if a passkey signs. */
  { enrol: bytes(32) },
);
export type DeviceAdd = SchemaType<typeof deviceAddSchema>;

export const userStatementSchema = union('kind', {
  'user.genesis': map(
    {
      v,
      kind: oneOf('user.genesis'),
      salt: bytes(16),
      credential: credentialSchema,
      device: deviceSchema,
      expiry: uint(),
      /** The policy says who must sign to add a device: with 0, a passkey or a full device; with 1, both. */
      policy: oneOf(0, 1),
    },
    { recovery: bytes(32) },
  ),
  'device.add': deviceAddSchema,
  /** Postpones the expiry of the device that signs the statement. Needs cluster version 4. */
  'device.extend': map({
    v,
    kind: oneOf('device.extend'),
    user: refSchema,
    ...successorFields,
    device: bytes(32),
    expiry: uint(),
  }),
  /**
   * Adds a passkey, removes passkeys, revokes devices, or replaces the paper key. The statement must make at least one
   * of these changes, and needs cluster version 2.
   */
  'user.change': map(
    { v, kind: oneOf('user.change'), user: refSchema, ...successorFields },
    {
      add: credentialSchema,
      /** The credential ids of the removed passkeys. */
      passkeys: array(bytesUpTo(CREDENTIAL_ID_BYTES_MAX, 1), USER_PASSKEYS_MAX, 1),
      /** The ids of the revoked devices. */
      devices: array(bytes(32), USER_DEVICES_MAX, 1),
      /** The hash (tag `recovery`) of the new paper key's public key; 32 zero bytes remove the paper key. */
      recovery: bytes(32),
    },
  ),
});
export type UserStatement = SchemaType<typeof userStatementSchema>;
export type UserGenesis = Extract<UserStatement, { kind: 'user.genesis' }>;
export type DeviceExtend = Extract<UserStatement, { kind: 'device.extend' }>;
export type UserChange = Extract<UserStatement, { kind: 'user.change' }>;

export const poolRoleSchema = oneOf('owner', 'member');
export type PoolRole = SchemaType<typeof poolRoleSchema>;

/**
 * Says where a log ends: [incarnation, number of valid records, id of the last valid record]. With 0 records, the id is
 * 32 zero bytes.
 */
export const logEndSchema = tuple(bytes(16), uint(), bytes(32));
export type LogEnd = SchemaType<typeof logEndSchema>;

/** Says where a device's log ends: [device, incarnation, number of valid records, id of the last valid record]. */
export const deviceLogEndSchema = tuple(bytes(32), bytes(16), uint(), bytes(32));
export type DeviceLogEnd = SchemaType<typeof deviceLogEndSchema>;

const endFields = {
  kind: oneOf('pool.end'),
  pool: refSchema,
  ...successorFields,
  author: authorSchema,
  user: refSchema,
};

export const poolStatementSchema = union('kind', {
  'pool.genesis': map({
    v,
    kind: oneOf('pool.genesis'),
    salt: bytes(16),
    author: authorSchema,
  }),
  'pool.invite': map(
    {
      v,
      kind: oneOf('pool.invite'),
      pool: refSchema,
      ...successorFields,
      author: authorSchema,
      /** The invite's public key. The private key is only in the fragment of the invite link. */
      key: point,
      role: poolRoleSchema,
      /** The number of people that the invite admits. More than one use needs cluster version 2. */
      uses: uint(INVITE_USES_MAX),
      expiry: uint(),
      /** Validation refuses the value 1, because no kind of statement can approve a join yet. */
      approval: oneOf(0, 1),
    },
    {
      /** The pool hides its history from whoever joins with this invite. The field needs cluster version 4. */
      hides: oneOf(1),
      /** The ids of the only users who may join, one for each use. The field needs cluster version 4. */
      for: array(bytes(32), INVITE_USES_MAX, 1),
    },
  ),
  'pool.join': map({
    v,
    kind: oneOf('pool.join'),
    pool: refSchema,
    ...successorFields,
    author: authorSchema,
    /** The hash of the invite's chain entry. */
    invite: bytes(32),
  }),
  /**
   * Ends the membership of `user`, or only that of one device that the user's chain has revoked. `logs` says where the
   * affected logs end. Version 1 of the statement needs cluster version 2, and version 2 needs cluster version 4.
   */
  'pool.end': twoVersions(
    map({ v, ...endFields, logs: array(logEndSchema, EARLY_LOG_ENDS_MAX) }, { device: bytes(32) }),
    map(
      { v: oneOf(2), ...endFields, logs: array(deviceLogEndSchema, LOG_ENDS_MAX) },
      {
        device: bytes(32),
        /** The ids of the rulings that list the log ends that do not fit into `logs`. */
        rulings: array(bytes(32), LOG_ENDS_MAX, 1),
      },
    ),
  ),
  /** Makes a member an owner, or an owner a member. Needs cluster version 2. */
  'pool.role': map({
    v,
    kind: oneOf('pool.role'),
    pool: refSchema,
    ...successorFields,
    author: authorSchema,
    user: refSchema,
    role: poolRoleSchema,
  }),
  /** Withdraws an invite, so that nobody can use it any more. Needs cluster version 2. */
  'pool.withdraw': map({
    v,
    kind: oneOf('pool.withdraw'),
    pool: refSchema,
    ...successorFields,
    author: authorSchema,
    /** The hash of the invite's chain entry. */
    invite: bytes(32),
  }),
});
export type PoolStatement = SchemaType<typeof poolStatementSchema>;
export type PoolGenesis = Extract<PoolStatement, { kind: 'pool.genesis' }>;
export type PoolInvite = Extract<PoolStatement, { kind: 'pool.invite' }>;
export type PoolJoin = Extract<PoolStatement, { kind: 'pool.join' }>;
export type PoolEnd = Extract<PoolStatement, { kind: 'pool.end' }>;
export type PoolRoleChange = Extract<PoolStatement, { kind: 'pool.role' }>;
export type PoolWithdraw = Extract<PoolStatement, { kind: 'pool.withdraw' }>;

export const signatureSchema = union('by', {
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
export type Signature = SchemaType<typeof signatureSchema>;
export type PasskeySignature = Extract<Signature, { by: 'passkey' }>;

export const envelopeSchema = map(
  { v, link: bytesUpTo(STATEMENT_BYTES_MAX, 1), sigs: array(signatureSchema, 2, 1) },
  /** The new device's own signature over the statement, if the statement adds a device. */
  { own: bytes(64) },
);
export type Envelope = SchemaType<typeof envelopeSchema>;

/** The contents of an invite link's fragment, which is the base64url of this map's CBOR. */
export const inviteLinkSchema = map(
  { v: oneOf(1, 2), realm: bytes(32), pool: refSchema, priv: bytes(32), pub: point },
  /** The sender's names for the pool and for themselves, allowed only if `v` is 2. Nobody has verified these names. */
  { name: text(POOL_NAME_BYTES_MAX), by: text(DISPLAY_NAME_BYTES_MAX) },
);
export type InviteLink = SchemaType<typeof inviteLinkSchema>;
