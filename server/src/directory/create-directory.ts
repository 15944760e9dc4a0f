// Creates the directory of identities, devices and pool membership, as a deterministic state machine for the cluster.
// The directory verifies every statement with the same code as clients, and does not trust the node that submitted the
// statement.

import { CLUSTER_VERSION, type Result } from '@rockpool/protocol';
import {
  deleteAccount,
  setAccountSettings,
  setOperator,
  suspendAccount,
  useAccount,
} from './apply-account.ts';
import { claimAdmin, setAdmin, setFirstAdmin } from './apply-admin.ts';
import { collectPoolChainEntries, collectUserChainEntries } from './apply-collect.ts';
import { addEvidence } from './apply-evidence.ts';
import { beginGrace, endGrace, openGrace } from './apply-grace.ts';
import { memberJoined, memberLeft } from './apply-membership.ts';
import { tryMeeting } from './apply-pairing-try.ts';
import { appendPoolChainEntry, outboxDone, putPoolGenesis } from './apply-pool.ts';
import { renewPushKey, setPushKey } from './apply-push-key.ts';
import { settleChain } from './apply-settle.ts';
import { appendUserChainEntry, dropPending, putUserGenesis } from './apply-user.ts';
import { type Command, type CommandKind, type CommandOf, decodeCommand } from './commands.ts';
import { endAppPass } from './ended-passes.ts';
import { GRACE_KEY, prefixOf } from './keys.ts';
import {
  type Handler,
  type HandlerContext,
  type Outcome,
  type Rows,
  refused,
  refusedAs,
} from './outcome.ts';
import {
  type Applied,
  type Bytes,
  META_SLOT,
  type StateMachine,
  type VerifyChecks,
} from './ports.ts';
import { encodeReply } from './replies.ts';

export interface DirectoryOptions {
  /** The verifier must be synchronous and deterministic: otherwise the rows of replicas would differ. */
  readonly verify: VerifyChecks;
}

type Handlers = { readonly [K in CommandKind]: Handler<CommandOf<K>> };

const HANDLERS: Handlers = {
  putUserGenesis,
  appendUserLink: appendUserChainEntry,
  tryMeeting,
  putPoolGenesis,
  appendPoolLink: appendPoolChainEntry,
  addEvidence,
  memberJoined,
  memberLeft,
  outboxDone,
  dropPending,
  openGrace,
  beginGrace,
  endGrace,
  collectUserLinks: collectUserChainEntries,
  collectPoolLinks: collectPoolChainEntries,
  settleChain,
  useAccount,
  suspendAccount,
  deleteAccount,
  setOperator,
  setAccountSettings,
  setFirstAdmin,
  claimAdmin,
  setAdmin,
  setPushKey,
  renewPushKey,
  endAppPass,
};

export function createDirectory(options: DirectoryOptions): StateMachine {
  const { verify } = options;
  // The cluster passes the same array to readSet and apply, so the command is decoded once. Decoding is the most expensive shared step.
  const decodedOnce = new WeakMap<Bytes, Result<Command>>();
  const decode = (bytes: Bytes): Result<Command> => {
    const known = decodedOnce.get(bytes);
    if (known !== undefined) return known;
    const decoded = decodeCommand(bytes);
    decodedOnce.set(bytes, decoded);
    return decoded;
  };
  return {
    groupKeys: [GRACE_KEY],
    groupPrefixes: [prefixOf('paperKey')],
    indexedPrefixes: [prefixOf('outbox'), prefixOf('pendingAccount'), prefixOf('branches')],
    readSet(slot, bytes) {
      const decoded = decode(bytes);
      if (!decoded.ok) return [];
      const handler = handlerOf(decoded.value);
      return refuseIfWrongSlot(handler, decoded.value, slot) ? [] : handler.reads(decoded.value);
    },
    apply(rows, bytes, context): Applied {
      const { reply, writes, events } = outcomeOf(decode(bytes), rows, { ...context, verify });
      return { reply: encodeReply(reply), writes, events };
    },
  };
}

function outcomeOf(decoded: Result<Command>, rows: Rows, context: HandlerContext): Outcome {
  const { ruleVersion } = context;
  if (ruleVersion > CLUSTER_VERSION) {
    // Throwing stops the node, because applying the Raft entry by other rules would make replicas differ.
    throw new Error(
      `this cluster has level ${ruleVersion}, and this program knows only ${CLUSTER_VERSION}: install a newer version`,
    );
  }
  if (!decoded.ok) return refused(decoded);
  const command = decoded.value;
  const handler = handlerOf(command);
  return refuseIfWrongSlot(handler, command, context.slot) ?? handler.apply(rows, command, context);
}

function refuseIfWrongSlot(
  handler: Handler<Command>,
  command: Command,
  slot: number,
): Outcome | undefined {
  const expected = handler.slotOf(command);
  const fits = expected === undefined ? slot !== META_SLOT : expected.ok && expected.value === slot;
  if (fits) return undefined;
  return expected?.ok === false
    ? refused(expected)
    : refusedAs('CHAIN_UNKNOWN', 'the command belongs to another slot');
}

/** The cast is needed because indexing HANDLERS with a union type loses the tie between each kind and its handler. */
function handlerOf(command: Command): Handler<Command> {
  return HANDLERS[command.kind] as Handler<Command>;
}
