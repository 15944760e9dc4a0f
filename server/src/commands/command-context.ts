// Defines the components of the node that all commands use, and submits a command to the cluster.

import type { RelyingParty, VerifyChecks } from '@rockpool/auth';
import type { Cluster, Slot } from '@rockpool/cluster';
import { type Bytes, type Head, type Result, refuse } from '@rockpool/protocol';
import { type Command, encodeCommand } from '../directory/commands.ts';
import { decodeReply } from '../directory/replies.ts';
import type { DirectoryView } from './directory-view.ts';

export interface CommandContext {
  readonly cluster: Cluster;
  readonly view: DirectoryView;
  readonly party: RelyingParty;
  readonly realm: Bytes;
  readonly verify: VerifyChecks;
  /** Returns the wall-clock time in milliseconds. */
  readonly nowMs: () => number;
  /** Reports how long a commit took, for metrics. */
  readonly committed: (seconds: number) => void;
}

/** The position and log time of an appended chain entry. */
export interface Appended {
  readonly head?: Head;
  readonly time?: number;
}

type Unversioned<C> = C extends Command ? Omit<C, 'v'> : never;

/** Commits a command. Returns a refusal if the state machine refuses the command. Rejects with ClusterError. */
export async function submitCommand(
  context: CommandContext,
  slot: Slot,
  command: Unversioned<Command>,
): Promise<Result<Appended>> {
  const startedMs = performance.now();
  const { reply } = await context.cluster.submit(slot, encodeCommand(command));
  context.committed((performance.now() - startedMs) / 1000);
  const decoded = decodeReply(reply);
  if (!decoded.ok) return decoded;
  if (!decoded.value.ok) return refuse(decoded.value.code, decoded.value.detail);
  const { head, time } = decoded.value;
  return {
    ok: true,
    value: { ...(head === undefined ? {} : { head }), ...(time === undefined ? {} : { time }) },
  };
}
