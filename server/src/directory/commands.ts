// The directory's commands. They are stored in the Raft log, so their encoding is a versioned storage format. Nodes check a command before
// they submit it, and apply checks it again.

import {
  array,
  BRANCH_ENTRIES_MAX,
  bytes,
  bytesUpTo,
  decodeCbor,
  ENVELOPE_BYTES_MAX,
  EVIDENCE_BYTES_MAX,
  encodeCbor,
  GRACE_MAX_MS,
  map,
  OFFER_ENTRIES_MAX,
  oneOf,
  operatorFields,
  type Result,
  refSchema,
  refuse,
  type SchemaType,
  storedChainEntrySchema,
  uint,
  union,
} from '@rockpool/protocol';
import { accountSettingsFields } from './account-rows.ts';
import type { Bytes } from './ports.ts';
import { pushKeyFields } from './push-key-row.ts';

const v = oneOf(1);
const envelope = bytesUpTo(ENVELOPE_BYTES_MAX, 1);

/** Links in one list of evidence. EVIDENCE_BYTES_MAX limits their total size. */
export const EVIDENCE_ENTRIES_MAX = 256;
/** Size of the largest command: envelopes, evidence and a few more bytes. */
export const COMMAND_BYTES_MAX = EVIDENCE_BYTES_MAX + (OFFER_ENTRIES_MAX + 1) * ENVELOPE_BYTES_MAX;

/** The signer's user links after the head that the pool's shard keeps for them, in order. */
const evidence = array(storedChainEntrySchema, EVIDENCE_ENTRIES_MAX);

/** Links of one branch, in order, as clients keep them: with the time of their first log entry. */
const offered = array(storedChainEntrySchema, OFFER_ENTRIES_MAX, 1);
const hash = bytes(32);
const grace = bytes(16);

const admittedBySchema = union('by', {
  /** By the operator: with the first-admin link, or because everybody may create an account. It is never dropped. */
  admin: map({ by: oneOf('admin') }),
  /** By an invite of this pool: the account is dropped unless a join follows within an hour. */
  pool: map({ by: oneOf('pool'), pool: refSchema }),
});

export const commandSchema = union('kind', {
  /** Sent to the user's slot. A new account. */
  putUserGenesis: map({ v, kind: oneOf('putUserGenesis'), envelope, admittedBy: admittedBySchema }),
  /** Sent to the user's slot. */
  appendUserLink: map({ v, kind: oneOf('appendUserLink'), ref: refSchema, envelope }),
  /** Sent to the user's slot. A device of the user tries the code of a new device. */
  tryMeeting: map({ v, kind: oneOf('tryMeeting'), user: refSchema, device: bytes(32) }),
  /** Sent to the pool's slot. */
  putPoolGenesis: map({ v, kind: oneOf('putPoolGenesis'), envelope, evidence }),
  /** Sent to the pool's slot. */
  appendPoolLink: map(
    { v, kind: oneOf('appendPoolLink'), ref: refSchema, envelope, evidence },
    /** Log time from which the link is refused: its author's account may be dropped after that. */
    { joinBy: uint() },
  ),
  /** Level 4. Sent to the pool's slot: a piece of evidence that is too long for the command of this link, which follows. */
  addEvidence: map({ v, kind: oneOf('addEvidence'), ref: refSchema, envelope, evidence }),
  /** Sent to the user's slot, from a pool's outbox: the user is a member now. */
  memberJoined: map(
    { v, kind: oneOf('memberJoined'), user: refSchema, pool: refSchema },
    /** Seq of the join, if the user had been a member before. */
    { seq: uint() },
  ),
  /** Sent to the user's slot, from a pool's outbox: the link with this seq ended the user's membership. */
  memberLeft: map({ v, kind: oneOf('memberLeft'), user: refSchema, pool: refSchema, seq: uint() }),
  /** Sent to the pool's slot: the outbox row has been delivered. */
  outboxDone: map({ v, kind: oneOf('outboxDone'), id: bytes(32) }),
  /** Sent to the user's slot: drops an account that was admitted by an invite and never joined. */
  dropPending: map({ v, kind: oneOf('dropPending'), user: refSchema }),
  /** Sent to any slot of a group, as the first command after a restore or recovery, or by the operator. Until the grace period ends, chains only collect lost links. */
  openGrace: map({ v, kind: oneOf('openGrace'), grace, lengthMs: uint(GRACE_MAX_MS) }),
  /** Sent to any slot of the group: it has a leader, so the grace period starts. */
  beginGrace: map({ v, kind: oneOf('beginGrace'), grace }),
  /** Sent to any slot of the group: the operator ends the grace period. */
  endGrace: map({ v, kind: oneOf('endGrace'), grace }),
  /** Sent to the user's slot: links that the nodes lost. They follow the link `parent`, or begin with the genesis. */
  collectUserLinks: map(
    { v, kind: oneOf('collectUserLinks'), ref: refSchema, links: offered },
    /** `pool`: the pool whose invite admitted the account, if the whole account was lost. */
    { parent: hash, pool: refSchema },
  ),
  /** Sent to the pool's slot: links of the pool that the nodes lost. They follow `parent`, or begin with the genesis. */
  collectPoolLinks: map(
    { v, kind: oneOf('collectPoolLinks'), ref: refSchema, links: offered, evidence },
    { parent: hash },
  ),
  /** Sent to the user's or pool's slot after the grace period: chooses a branch. Lists all links that were collected for the chain. */
  settleChain: map(
    {
      v,
      kind: oneOf('settleChain'),
      chain: oneOf('user', 'pool'),
      ref: refSchema,
      links: array(hash, BRANCH_ENTRIES_MAX, 1),
      /** The newest link of each branch. */
      tips: array(hash, BRANCH_ENTRIES_MAX, 1),
    },
    /** The newest link of the branch that the operator chose, if the rule could not choose. */
    { tip: hash },
  ),
  /** Sent to the user's slot: a device of the user connected. Written once a day. Level 2, like the commands below. */
  useAccount: map({ v, kind: oneOf('useAccount'), user: refSchema }),
  /** Sent to the user's slot: the operator suspends the account (1), or lets it in again (0). */
  suspendAccount: map({
    v,
    kind: oneOf('suspendAccount'),
    user: refSchema,
    suspended: oneOf(0, 1),
  }),
  /** Sent to META: changes the settings that it names. */
  setAccountSettings: map({ v, kind: oneOf('setAccountSettings') }, accountSettingsFields),
  /** Sent to META: replaces the row of the version before. */
  setPushKey: map({ v, kind: oneOf('setPushKey'), ...pushKeyFields }),
  /** Level 4. Sent to META: like `setPushKey`, and deletes the keys that a restore has brought. */
  renewPushKey: map({ v, kind: oneOf('renewPushKey'), ...pushKeyFields }),
  /** Level 4. Sent to the user's slot: the device ends an app pass that it has signed. */
  endAppPass: map({
    v,
    kind: oneOf('endAppPass'),
    user: refSchema,
    device: hash,
    pass: hash,
    expiry: uint(),
  }),
  /** Level 3. Sent to the user's slot. */
  deleteAccount: map({ v, kind: oneOf('deleteAccount'), user: refSchema }),
  /** Level 3. Sent to META. */
  setOperator: map({ v, kind: oneOf('setOperator'), ...operatorFields }),
  /** Sent to META: the operator makes the user an administrator (1), or ends that (0). */
  setAdmin: map({ v, kind: oneOf('setAdmin'), user: refSchema, admin: oneOf(0, 1) }),
  /** Sent to META: creates or replaces the operator's one-time link. The token itself is never in the log. */
  setFirstAdmin: map({ v, kind: oneOf('setFirstAdmin'), tokenHash: bytes(32), expiry: uint() }),
  /** Sent to META: this user uses the link. */
  claimAdmin: map({ v, kind: oneOf('claimAdmin'), tokenHash: bytes(32), user: refSchema }),
});
export type Command = SchemaType<typeof commandSchema>;
export type CommandKind = Command['kind'];
export type CommandOf<K extends CommandKind> = Extract<Command, { kind: K }>;

type Unversioned<C> = C extends Command ? Omit<C, 'v'> : never;

/** The command's bytes for `cluster.submit`. */
export function encodeCommand(command: Unversioned<Command>): Bytes {
  return encodeCbor({ v: 1, ...command });
}

/** Never throws. */
export function decodeCommand(command: Bytes): Result<Command> {
  const decoded = decodeCbor(command, commandSchema, COMMAND_BYTES_MAX);
  if (!decoded.ok || !('evidence' in decoded.value)) return decoded;
  let evidenceBytes = 0;
  for (const chainEntry of decoded.value.evidence) evidenceBytes += chainEntry.envelope.length;
  return evidenceBytes <= EVIDENCE_BYTES_MAX
    ? decoded
    : refuse('PROTOCOL_TOO_LARGE', `the command has ${evidenceBytes} bytes of evidence`);
}
