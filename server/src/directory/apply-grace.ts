// Applies the commands about a Raft group's grace period, in which clients return chain entries that the cluster lost.
// A restore, a recovery or the operator opens the period in every shard. The group's leader then starts its clock, and
// it ends when the time is up or the operator ends it. Each command contains the period's id, so that a late command
// cannot affect another period.

import { equalBytes } from '@rockpool/protocol';
import type { CommandOf } from './commands.ts';
import { encodeEvent } from './events.ts';
import { type GraceRow, graceIn, graceRow, isCollecting } from './grace.ts';
import { GRACE_KEY } from './keys.ts';
import { done, type Handler, type Outcome, refusedAs } from './outcome.ts';

export const openGrace: Handler<CommandOf<'openGrace'>> = {
  slotOf: () => undefined,
  reads: () => [GRACE_KEY],
  apply(rows, { grace: id, lengthMs }, { entryTimeMs }) {
    const former = graceIn(rows);
    // If the backup was made during an earlier grace period, clients may still return the entries that were missing
    // then, so the earlier `lostFrom` stays.
    const lostFrom = isCollecting(former, entryTimeMs) ? former.lostFrom : entryTimeMs;
    return writeGrace({ id, lengthMs, lostFrom });
  },
};

export const beginGrace: Handler<CommandOf<'beginGrace'>> = {
  slotOf: () => undefined,
  reads: () => [GRACE_KEY],
  apply(rows, { grace: id }, { entryTimeMs }) {
    const grace = graceIn(rows);
    if (grace === undefined || !equalBytes(grace.id, id)) return notActive();
    if (grace.begun !== undefined) return done();
    return writeGrace({ ...grace, begun: entryTimeMs, until: entryTimeMs + grace.lengthMs });
  },
};

export const endGrace: Handler<CommandOf<'endGrace'>> = {
  slotOf: () => undefined,
  reads: () => [GRACE_KEY],
  apply(rows, { grace: id }, { entryTimeMs }) {
    const grace = graceIn(rows);
    if (grace === undefined || !equalBytes(grace.id, id)) return notActive();
    if (!isCollecting(grace, entryTimeMs)) return done();
    return writeGrace({ ...grace, begun: grace.begun ?? entryTimeMs, until: entryTimeMs });
  },
};

function writeGrace(grace: GraceRow): Outcome {
  return {
    reply: { ok: true },
    writes: [{ key: GRACE_KEY, value: graceRow.encode(grace) }],
    events: [encodeEvent({ event: 'graceChanged' })],
  };
}

function notActive(): Outcome {
  return refusedAs('CHAIN_LATE', 'this grace period is not active');
}
