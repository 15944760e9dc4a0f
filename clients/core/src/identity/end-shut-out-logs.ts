// A device that was shut out could go on writing with old dates. So the person's other devices write into every pool up to
// which record its logs count. Each of them does that, because the one that shut it out may stop before. What follows is
// hidden from everybody, so a device waits until it has all that others are known to have.

import {
  type Bytes,
  encodeCbor,
  equalBytes,
  LOG_ENDS_MAX,
  peekPoolStatement,
  type Refusal,
  refuse,
  toHex,
} from '@rockpool/protocol';
import { newestState, type PoolChain } from '../chains/held-chain.ts';
import type { Core } from '../core.ts';
import { endsOf } from '../messages/log-ends.ts';
import type { PoolRoom } from '../pool/pool-room.ts';
import { isPassing } from '../session/next-try.ts';
import { ownAuthor, type Submitted, signStatement, submitPoolLink } from './submit-link.ts';

/** Resolves with a refusal for a passing reason, if there was one. */
export async function endShutOutLogs(core: Core): Promise<Refusal | undefined> {
  const account = core.account();
  const chain = account && core.chains.user(account.user);
  if (chain === undefined || (core.session.hello?.level ?? 1) < 2) return undefined;
  const { devices } = newestState(chain);
  const shutOut = devices.filter(({ ended }) => ended !== undefined && ended.by !== 'device');
  let refused: Refusal | undefined;
  for (const room of core.rooms.values()) {
    for (const { id } of room.isMember && !room.isOwn ? shutOut : []) {
      const done = await endLogs(core, room, id);
      if (done !== 'offline' && !done.ok && isPassing(done.code)) refused = done;
    }
  }
  return refused;
}

async function endLogs(core: Core, room: PoolRoom, device: Bytes): Promise<Submitted> {
  const logs = endsOf(room.logs.logs(), toHex(device)).slice(-LOG_ENDS_MAX);
  const isBehind = room
    .lengthsElsewhere(toHex(device))
    .some(([key, length]) => length > (room.logs.log(key)?.length ?? 0));
  if (logs.length === 0 || isBehind) return { ok: true, value: undefined };
  return submitPoolLink(core, room.ref, async (chain) => {
    if (namesEnd(chain, device)) return refuse('CHAIN_USED', 'another device has written it');
    const { seq, head: prev, ref: pool } = newestState(chain);
    const place = { v: 1, kind: 'pool.end', pool, seq: seq + 1, prev, time: core.session.nowMs() };
    const author = ownAuthor(core);
    const statement = encodeCbor({ ...place, author, user: author.user, device, logs });
    return { ok: true, value: await signStatement(core, statement) };
  });
}

function namesEnd({ links }: PoolChain, device: Bytes): boolean {
  return links.some(({ envelope }) => {
    const peeked = peekPoolStatement(envelope);
    const { statement } = peeked.ok ? peeked.value : {};
    return (
      statement?.kind === 'pool.end' &&
      statement.device !== undefined &&
      equalBytes(statement.device, device)
    );
  });
}
