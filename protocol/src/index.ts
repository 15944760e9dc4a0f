// Exports the formats of everything that is sent or stored, and their validation, for both servers and clients. The
// package is pure: it uses no clock, no randomness and no I/O.

export { coseKeyFromAttestation, coseKeyFromAuthData } from './chain/attested-credential.ts';
export {
  type BranchChainEntry,
  type BranchChoice,
  chooseBranch,
  poolChainEntrySigners,
  revokedBy,
  userChainEntrySigners,
} from './chain/branches.ts';
export { type CoseKey, parseCoseKey } from './chain/cose.ts';
export { isPasskeyOrigin, isRelatedOrigin } from './chain/credential.ts';
export {
  type DecodedEnvelope,
  encodeEnvelope,
  type OpenPoolEnvelope,
  type OpenUserEnvelope,
  peekPoolStatement,
  peekUserStatement,
} from './chain/envelope.ts';
export {
  accountId,
  chainEntryHash,
  deviceId,
  poolRef,
  slotOf,
  userHandle,
  userRef,
} from './chain/ids.ts';
export { decodeInviteLink, encodeInviteLink } from './chain/invite-link.ts';
export {
  type Announcement,
  decodePairingBody,
  decodePairingLink,
  encodePairingBody,
  encodePairingLink,
  type Introduction,
  type PairingBody,
  type PairingLink,
  type PairingStep,
  type PairingTranscript,
  pairingCommit,
  pairingDigits,
  pairingMac,
} from './chain/pairing.ts';
export {
  codeCharOfNode,
  formatPairingCode,
  pairingCode,
  readPairingCode,
} from './chain/pairing-code.ts';
export { NO_PAPER_KEY, paperKeyHash } from './chain/paper-key.ts';
export {
  PAPER_SECRET_BYTES,
  paperPrivateKey,
  paperText,
  readPaperText,
} from './chain/paper-text.ts';
export {
  type Assertion,
  assertionOrigin,
  enrolmentChallenge,
  registrationChallenge,
  validateAssertion,
  validateChainAssertion,
} from './chain/passkey-assertion.ts';
export {
  findUsableInvite,
  type ValidatedPoolChainEntry,
  validatePoolChainEntry,
} from './chain/pool-chain.ts';
export { findFormerMember, findMember, mayOverrule } from './chain/pool-members.ts';
export { equalHeads, equalRefs, findDevice, isDeviceActive } from './chain/position.ts';
export {
  admitInput,
  encodeEnrolment,
  inviteProofBytes,
  paperProofBytes,
  socketProofBytes,
} from './chain/proofs.ts';
export { type Replay, replayUser } from './chain/replay.ts';
export { checkReservedSpace, revokesAccess } from './chain/reserved-space.ts';
export {
  type DeviceEntry,
  decodePoolState,
  decodeUserState,
  encodePoolState,
  encodeUserState,
  type FormerMember,
  type InviteEntry,
  type MemberEntry,
  type PoolState,
  type UserState,
} from './chain/state-rows.ts';
export type {
  Author,
  Capability,
  Credential,
  DeviceAdd,
  DeviceKeys,
  DeviceKind,
  DeviceLogEnd,
  Enrolment,
  Envelope,
  InviteLink,
  LogEnd,
  PasskeySignature,
  PoolEnd,
  PoolGenesis,
  PoolInvite,
  PoolJoin,
  PoolRole,
  PoolRoleChange,
  PoolStatement,
  PoolWithdraw,
  Signature,
  UserChange,
  UserGenesis,
  UserStatement,
} from './chain/statements.ts';
export { deviceAddSchema, enrolmentSchema } from './chain/statements.ts';
export {
  isOriginListed,
  type ValidatedUserChainEntry,
  validateUserChainEntry,
} from './chain/user-chain.ts';
export type {
  SignatureCheck,
  ValidatedChainEntry,
} from './chain/validated-chain-entry.ts';
export { fromBase64url, toBase64url } from './encoding/base64url.ts';
export {
  type Bytes,
  concatBytes,
  equalBytes,
  fromHex,
  toHex,
  utf8,
} from './encoding/bytes.ts';
export {
  CBOR_DEPTH_MAX,
  type Cbor,
  decodeCbor,
  decodeKnownFields,
  encodeCbor,
} from './encoding/cbor.ts';
export {
  type HashTag,
  type SignTag,
  sha256Bytes,
  signInput,
  taggedHash,
} from './encoding/hash.ts';
export { readFrame } from './encoding/read-frame.ts';
export { accept, type Refusal, type Result, refuse } from './encoding/result.ts';
export {
  array,
  bytes,
  bytesUpTo,
  type Head,
  headSchema,
  lines,
  map,
  oneOf,
  type Ref,
  refSchema,
  type Schema,
  type SchemaType,
  text,
  tuple,
  uint,
  union,
} from './encoding/schema.ts';
export { toCleanLine, toCleanLines } from './encoding/text.ts';
export { ERRORS, type ErrorCode, type ErrorEntry, isErrorCode } from './errors.ts';
export {
  blockCount,
  blockLength,
  leafInput,
  type MerkleTree,
  merkleRoot,
  merkleTree,
  nodeHash,
  PROOF_HASHES_MAX,
  verifyMerkleProof,
} from './files/merkle.ts';
export {
  INSTALLER_SYSTEMS,
  INSTALLERS_PATH,
  INSTALLERS_REQUEST,
  type Installer,
  installerName,
  installerNamed,
  isNewerVersion,
  readInstallers,
} from './installers.ts';
export {
  ADMIN_ACCOUNTS_PER_PAGE_MAX,
  ADMIN_FINDING_BYTES_MAX,
  ADMIN_FINDINGS_MAX,
  BLOCK_BYTES,
  BLOCK_FRAME_PAYLOAD_BYTES,
  BRANCH_BYTES_MAX,
  BRANCH_ENTRIES_MAX,
  BRANCH_SIGNER_ENTRIES_MAX,
  CHAIN_BYTES_MAX,
  CHAIN_ENTRIES_MAX,
  CHAIN_PAGE_BYTES_MAX,
  CHAIN_PAGE_ENTRIES_MAX,
  CHAIN_RESERVED_BYTES,
  CHAIN_RESERVED_ENTRIES,
  CHANNEL_FRAME_BYTES_MAX,
  CIRCUIT_PIECE_BYTES_MAX,
  CLOCK_SKEW_MAX_MS,
  CLOSED_LOGS_MAX,
  COSE_KEY_BYTES_MAX,
  CREDENTIAL_ID_BYTES_MAX,
  CREDENTIAL_ORIGINS_MAX,
  DELIVERY_LOGS_PER_FRAME_MAX,
  DELIVERY_RECIPIENTS_MAX,
  DEVICE_EXTENSION_MAX_MS,
  DEVICE_LIFE_MAX_MS,
  DISPLAY_NAME_BYTES_MAX,
  EARLY_LOG_ENDS_MAX,
  ENROLMENT_BYTES_MAX,
  ENROLMENT_LIFE_MAX_MS,
  ENVELOPE_BYTES_MAX,
  EVIDENCE_BYTES_MAX,
  EXPIRY_MARGIN_MS,
  FILE_BYTES_MAX,
  FILE_NAME_BYTES_MAX,
  FIRST_ADMIN_LIFE_MS,
  FRAME_BYTES_MAX,
  FULL_NAME_BYTES_MAX,
  GRACE_MAX_MS,
  INVITE_DAYS_MAX,
  INVITE_LIFE_DEFAULT_MS,
  INVITE_LIFE_MAX_MS,
  INVITE_LINK_CHARS_MAX,
  INVITE_USES_MAX,
  LEAVES_PER_FRAME_MAX,
  LINKS_MAX,
  LOG_ENDS_MAX,
  LOGICAL_COUNTER_MAX,
  MEDIA_TYPE_BYTES_MAX,
  MESSAGE_TEXT_BYTES_MAX,
  MOVED_RECORDS_MAX,
  OFFER_ENTRIES_MAX,
  OFFER_EVIDENCE_ENTRIES_MAX,
  ONLINE_DEVICES_PER_FRAME_MAX,
  PAIRING_BODY_BYTES_MAX,
  PAIRING_CODE_CHARS,
  PAIRING_LIFE_MS,
  PAIRING_LINK_CHARS_MAX,
  PAIRING_TRIES_MAX,
  PAIRING_TRIES_WINDOW_MS,
  PERSONAL_INVITE_LIFE_MAX_MS,
  PICTURE_BYTES_MAX,
  POOL_INVITES_OPEN_MAX,
  POOL_MEMBERS_MAX,
  POOL_NAME_BYTES_MAX,
  RECORD_BODY_BYTES_MAX,
  RECORD_FUTURE_MAX_MS,
  RECORD_HEADER_BYTES_MAX,
  RECORDS_PER_FRAME_MAX,
  SDP_BYTES_MAX,
  SHARED_SECTION_BYTES_MAX,
  SHARED_SECTION_VALUES_MAX,
  SHARED_SECTIONS_MAX,
  SHARED_VALUE_BYTES_MAX,
  SHARED_VERSION_AHEAD_MAX_MS,
  SIGNAL_BODY_BYTES_MAX,
  SIGNAL_HOPS_MAX,
  SLOTS,
  SOCKET_PROOF_LIFE_MAX_MS,
  STATE_ROW_BYTES_MAX,
  STATEMENT_BYTES_MAX,
  TEMPORARY_DEVICE_LIFE_MAX_MS,
  USER_DEVICES_MAX,
  USER_PASSKEYS_MAX,
  USER_POOLS_MAX,
  VECTOR_ENTRIES_MAX,
  WATCHED_POOLS_MAX,
} from './limits.ts';
export { friendlyName, friendlyPoolName, isFriendlyName } from './names.ts';
export {
  BLOCK_FRAME_BYTES_MAX,
  BLOCK_FRAME_HEADER_BYTES,
  type BlockFrame,
  decodeBlockFrame,
  encodeBlockFrame,
} from './peer/block-frame.ts';
export {
  type Binding,
  bindingSignInput,
  type ChannelFrame,
  channelFrameSchema,
  type DeliveredLog,
  decodeChannelFrame,
  deliveredLogSchema,
  readChannelFrame,
  type SharedValue,
  sharedValueSchema,
  type VectorEntry,
  vectorEntrySchema,
  type WireRecord,
  wireRecordSchema,
} from './peer/channel-frames.ts';
export {
  decodePeerSignal,
  descriptionSignInput,
  ENCRYPTION_KEY_BYTES,
  type PeerSignal,
  peerSignalSchema,
  type SignedDescription,
  sdpFingerprint,
} from './peer/description.ts';
export {
  bodySchemas,
  decodeRecordBody,
  type FileBody,
  type PoolBody,
  type ProfileBody,
  type RecordBodies,
  type TextBody,
} from './records/bodies.ts';
export {
  type AnyHeader,
  decodeAnyRecord,
  decodeRecord,
  encodeRecordHeader,
  FLAG_BULK,
  FLAG_ROUTINE,
  FLAG_SHOWN,
  isOfSecondLog,
  joinRecord,
  NO_RECORD,
  RECORD_KINDS,
  type RecordHeader,
  type RecordKind,
  recordContent,
  recordHash,
  recordSignInput,
  SALT_BYTES,
  type SecondHeader,
  type SignedRecord,
} from './records/record.ts';
export {
  decodeSecondBody,
  type SecondBodies,
  type SecondBody,
  type SecondKind,
  secondBodySchemas,
} from './records/second-bodies.ts';
export { CHANNEL_VERSION, CLUSTER_VERSION, VERSION, WIRE_VERSION } from './version.ts';
export {
  type AccountPage,
  type AdminRequest,
  findingsSchema,
  nodeFiguresSchema,
  type Overview,
  operatorFields,
  type RelayFault,
  relayFaultSchema,
} from './wire/admin-frames.ts';
export {
  ANCHOR_POOL,
  type ClientFrame,
  type ClientFrameType,
  clientFrameSchema,
  decodeClientFrame,
  type InviteProof,
  inviteProofSchema,
  ORIGIN_BYTES_MAX,
  type PaperProof,
  type SocketProof,
  socketProofSchema,
} from './wire/client-frames.ts';
export { readHelloVersion } from './wire/hello-version.ts';
export {
  decodeServerFrame,
  type NodeState,
  nodeStateSchema,
  readServerFrame,
  type ServerFrame,
  type ServerFrameType,
  type ServerHello,
  type StoredChainEntry,
  serverFrameSchema,
  storedChainEntrySchema,
} from './wire/server-frames.ts';
