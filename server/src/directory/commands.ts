// Defines the directory's commands. Commands are stored in the Raft log, so their encoding is a versioned storage
// format. Nodes check a command before they submit it, and the state machine checks it again.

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

/** Limits the account-chain entries in a pool command's `evidence`. EVIDENCE_BYTES_MAX limits their total size. */
export const EVIDENCE_ENTRIES_MAX = 256;
/** The largest command consists of envelopes, evidence and a few more bytes. */
export const COMMAND_BYTES_MAX = EVIDENCE_BYTES_MAX + (OFFER_ENTRIES_MAX + 1) * ENVELOPE_BYTES_MAX;

/**
 * Evidence consists of the entries of the signer's user chain that the pool's shard has not seen yet, oldest first.
 * Commands carry these entries, because one shard cannot read another.
 */
const evidence = array(storedChainEntrySchema, EVIDENCE_ENTRIES_MAX);

/** Consecutive chain entries that a client returns after a restore, each with the time of its original Raft entry. */
const offered = array(storedChainEntrySchema, OFFER_ENTRIES_MAX, 1);
const hash = bytes(32);
const grace = bytes(16);

const admittedBySchema = union('by', {
  /**
   * The operator admitted the account, with the first-admin link or by letting everybody create an account. Such an
   * account is permanent even if it never joins a pool.
   */
  admin: map({ by: oneOf('admin') }),
  /** An invite to this pool admitted the account, which is deleted unless it joins within an hour. */
  pool: map({ by: oneOf('pool'), pool: refSchema }),
});

export const commandSchema = union('kind', {
  /** Creates an account. The command is sent to the user's slot. */
  putUserGenesis: map({ v, kind: oneOf('putUserGenesis'), envelope, admittedBy: admittedBySchema }),
  /** Appends an entry to a user's chain. The command is sent to the user's slot. */
  appendUserLink: map({ v, kind: oneOf('appendUserLink'), ref: refSchema, envelope }),
  /** Counts that a device of the user tries a new device's pairing code. The command is sent to the user's slot. */
  tryMeeting: map({ v, kind: oneOf('tryMeeting'), user: refSchema, device: bytes(32) }),
  /** Creates a pool. The command is sent to the pool's slot. */
  putPoolGenesis: map({ v, kind: oneOf('putPoolGenesis'), envelope, evidence }),
  /** Appends an entry to a pool's chain. The command is sent to the pool's slot. */
  appendPoolLink: map(
    { v, kind: oneOf('appendPoolLink'), ref: refSchema, envelope, evidence },
    /**
     * A new account's first join is refused if its Raft entry's timestamp is `joinBy` or later, because the account may
     * have been deleted by then.
     */
    { joinBy: uint() },
  ),
  /**
   * If the author's account entries do not fit into the command that appends `envelope`, they are sent before it, in
   * several of these commands. The command is sent to the pool's slot, and needs cluster version 4.
   */
  addEvidence: map({ v, kind: oneOf('addEvidence'), ref: refSchema, envelope, evidence }),
  /** Reports that the user has become a member. A pool's outbox sends the command to the user's slot. */
  memberJoined: map(
    { v, kind: oneOf('memberJoined'), user: refSchema, pool: refSchema },
    /** The seq of the join, present only if the user had been a member before. */
    { seq: uint() },
  ),
  /**
   * Reports that the pool's chain entry with this seq ended the user's membership. A pool's outbox sends the command to
   * the user's slot.
   */
  memberLeft: map({ v, kind: oneOf('memberLeft'), user: refSchema, pool: refSchema, seq: uint() }),
  /** Deletes an outbox row that has been delivered. The command is sent to the pool's slot. */
  outboxDone: map({ v, kind: oneOf('outboxDone'), id: bytes(32) }),
  /** Deletes an account that was admitted by an invite and never joined a pool. It is sent to the user's slot. */
  dropPending: map({ v, kind: oneOf('dropPending'), user: refSchema }),
  /**
   * Opens a grace period, in which new chain entries are refused and clients return those that the cluster has lost.
   * The command is sent to any slot of a group, as the first command after a restore or recovery, or by the operator.
   */
  openGrace: map({ v, kind: oneOf('openGrace'), grace, lengthMs: uint(GRACE_MAX_MS) }),
  /** Starts the grace period's clock once the group has a leader. The command is sent to any slot of the group. */
  beginGrace: map({ v, kind: oneOf('beginGrace'), grace }),
  /** Ends the grace period at the operator's request. The command is sent to any slot of the group. */
  endGrace: map({ v, kind: oneOf('endGrace'), grace }),
  /**
   * Collects entries of a user's chain that the nodes lost. The entries follow the entry `parent`, or begin with the
   * genesis. The command is sent to the user's slot.
   */
  collectUserLinks: map(
    { v, kind: oneOf('collectUserLinks'), ref: refSchema, links: offered },
    /** If the whole account was lost, `pool` is the pool whose invite admitted the account. */
    { parent: hash, pool: refSchema },
  ),
  /**
   * Collects entries of a pool's chain that the nodes lost. The entries follow the entry `parent`, or begin with the
   * genesis. The command is sent to the pool's slot.
   */
  collectPoolLinks: map(
    { v, kind: oneOf('collectPoolLinks'), ref: refSchema, links: offered, evidence },
    { parent: hash },
  ),
  /**
   * After the grace period, appends one of the histories (branches) that clients have returned for a chain. `links`
   * lists the hashes of all returned entries. The command is sent to the user's or pool's slot.
   */
  settleChain: map(
    {
      v,
      kind: oneOf('settleChain'),
      chain: oneOf('user', 'pool'),
      ref: refSchema,
      links: array(hash, BRANCH_ENTRIES_MAX, 1),
      /** The hash of each branch's newest entry. */
      tips: array(hash, BRANCH_ENTRIES_MAX, 1),
    },
    /** If no branch wins automatically, `tip` is the hash of the last entry of the branch that the operator chose. */
    { tip: hash },
  ),
  /**
   * Records, once a day, that a device of the user has connected. The command is sent to the user's slot. It needs
   * cluster version 2, like the commands below.
   */
  useAccount: map({ v, kind: oneOf('useAccount'), user: refSchema }),
  /** Suspends the account (1), or lets it in again (0), at the operator's request. The command is sent to the user's slot. */
  suspendAccount: map({
    v,
    kind: oneOf('suspendAccount'),
    user: refSchema,
    suspended: oneOf(0, 1),
  }),
  /** Changes only the settings that the command contains. The command is sent to META. */
  setAccountSettings: map({ v, kind: oneOf('setAccountSettings') }, accountSettingsFields),
  /** Replaces the push key's row, which must have the previous `version`. The command is sent to META. */
  setPushKey: map({ v, kind: oneOf('setPushKey'), ...pushKeyFields }),
  /**
   * Works like `setPushKey`, and also deletes the push keys that came from a restored backup. The command is sent to
   * META, and needs cluster version 4.
   */
  renewPushKey: map({ v, kind: oneOf('renewPushKey'), ...pushKeyFields }),
  /**
   * Revokes a pass, the credential that the device has signed for an app. The command is sent to the user's slot, and
   * needs cluster version 4.
   */
  endAppPass: map({
    v,
    kind: oneOf('endAppPass'),
    user: refSchema,
    device: hash,
    pass: hash,
    expiry: uint(),
  }),
  /** The command is sent to the user's slot, and needs cluster version 3. */
  deleteAccount: map({ v, kind: oneOf('deleteAccount'), user: refSchema }),
  /** Sets the operator's contact and privacy notice. The command is sent to META, and needs cluster version 3. */
  setOperator: map({ v, kind: oneOf('setOperator'), ...operatorFields }),
  /** Makes the user an administrator (1), or an ordinary user (0). The command is sent to META. */
  setAdmin: map({ v, kind: oneOf('setAdmin'), user: refSchema, admin: oneOf(0, 1) }),
  /** Creates or replaces the operator's one-time link. The token itself is never in the log. The command is sent to META. */
  setFirstAdmin: map({ v, kind: oneOf('setFirstAdmin'), tokenHash: bytes(32), expiry: uint() }),
  /** Records that this user uses the operator's one-time link. The command is sent to META. */
  claimAdmin: map({ v, kind: oneOf('claimAdmin'), tokenHash: bytes(32), user: refSchema }),
});
export type Command = SchemaType<typeof commandSchema>;
export type CommandKind = Command['kind'];
export type CommandOf<K extends CommandKind> = Extract<Command, { kind: K }>;

type Unversioned<C> = C extends Command ? Omit<C, 'v'> : never;

/** Returns the command's bytes for `cluster.submit`. */
export function encodeCommand(command: Unversioned<Command>): Bytes {
  return encodeCbor({ v: 1, ...command });
}

/** Returns a refusal for a malformed command, and never throws. */
export function decodeCommand(command: Bytes): Result<Command> {
  const decoded = decodeCbor(command, commandSchema, COMMAND_BYTES_MAX);
  if (!decoded.ok || !('evidence' in decoded.value)) return decoded;
  let evidenceBytes = 0;
  for (const chainEntry of decoded.value.evidence) evidenceBytes += chainEntry.envelope.length;
  return evidenceBytes <= EVIDENCE_BYTES_MAX
    ? decoded
    : refuse('PROTOCOL_TOO_LARGE', `the command has ${evidenceBytes} bytes of evidence`);
}
