// When a cluster is recovered from one node, the last commands of its Raft log may not have been committed: the lost
// majority may have committed other chain entries instead. So their entries are not appended, but converted to offers,
// the commands with which clients return lost entries. They then compete with the clients' entries when the grace
// period ends. Accounts created with an invite are converted too, because a grace period refuses to create them.

import {
  type Bytes,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  type StoredChainEntry,
  toHex,
} from '@rockpool/protocol';
import { type Command, type CommandOf, decodeCommand, encodeCommand } from './commands.ts';

interface UnconfirmedCommand {
  readonly body: Bytes;
  readonly entryTimeMs: number;
}

/**
 * Returns the commands in the same order. Commands without chain entries are not changed. That is safe for an
 * `endGrace` or `settleChain` from an earlier grace period, because the new period refuses them.
 */
export function convertToOffers(commands: readonly UnconfirmedCommand[]): readonly Bytes[] {
  const followed = new Set<string>();
  return commands.map(({ body, entryTimeMs }) => {
    const decoded = decodeCommand(body);
    const offer = decoded.ok ? offerOf(decoded.value, entryTimeMs) : undefined;
    if (offer === undefined) return body;
    // If two chain entries follow the same entry, only the first would have been appended. The second stays an append
    // command, which is refused.
    const position = positionOf(offer);
    if (followed.has(position)) return body;
    followed.add(position);
    return encodeCommand(offer);
  });
}

type Offer = CommandOf<'collectUserLinks'> | CommandOf<'collectPoolLinks'>;

/** Returns undefined for commands without chain entries, and for commands that would have been refused. */
function offerOf(command: Command, time: number): Offer | undefined {
  switch (command.kind) {
    case 'putUserGenesis':
      return command.admittedBy.by === 'pool'
        ? userOffer(command, { time, pool: command.admittedBy.pool })
        : undefined;
    case 'appendUserLink':
      return userOffer(command, { time });
    case 'appendPoolLink':
      return poolOffer(command, time);
    default:
      return undefined;
  }
}

function userOffer(
  { v, envelope }: CommandOf<'putUserGenesis' | 'appendUserLink'>,
  { time, ...admits }: { readonly time: number; readonly pool?: Ref },
): Offer | undefined {
  const opened = peekUserStatement(envelope);
  if (!opened.ok) return undefined;
  const { user: ref, statement } = opened.value;
  const parent = statement.kind === 'user.genesis' ? {} : { parent: statement.prev };
  const chainEntries: StoredChainEntry[] = [{ envelope, time }];
  return { v, kind: 'collectUserLinks', ref, links: chainEntries, ...parent, ...admits };
}

function poolOffer(
  { v, envelope, evidence, joinBy }: CommandOf<'appendPoolLink'>,
  time: number,
): Offer | undefined {
  const opened = peekPoolStatement(envelope);
  if (!opened.ok || (joinBy !== undefined && time >= joinBy)) return undefined;
  const { pool: ref, statement } = opened.value;
  if (statement.kind === 'pool.genesis') return undefined;
  const chainEntries = [{ envelope, time }];
  return {
    v,
    kind: 'collectPoolLinks',
    ref,
    links: chainEntries,
    evidence,
    parent: statement.prev,
  };
}

function positionOf({ ref: [, id], parent }: Offer): string {
  return `${toHex(id)}/${parent === undefined ? '' : toHex(parent)}`;
}
