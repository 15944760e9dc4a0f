// Computes the state of a call for one person, and the step, such as `accepted` or `ended`, that a device must record
// next.

import { RECORD_FUTURE_MAX_MS, type SecondBodies } from '@rockpool/protocol';
import type { Id } from '../../view/entries.ts';
import type { Ring } from './api.ts';
import { RING_MS } from './limits.ts';

export type Step = SecondBodies['ring']['step'];

interface Relations {
  readonly caller: Id;
  readonly steps: readonly { readonly user: Id; readonly value: Step }[];
}

/** A record dated far in the future does not count as recent, because the writer's or the reader's clock must be wrong. */
export function isRecent(timeMs: number, nowMs: number): boolean {
  return nowMs < timeMs + RING_MS && timeMs <= nowMs + RECORD_FUTURE_MAX_MS;
}

export function isCall({ caller, steps }: Relations): boolean {
  return steps.some(({ user, value }) => user === caller && value === 'started');
}

interface RingContext {
  readonly me: Id;
  /** The number of people who were called. */
  readonly called: number;
  /** The time at which the ringing ends, or undefined if that time has passed or the caller is gone. */
  readonly untilMs: number | undefined;
}

/** [RING-1] Derives the call's state for `me` from the steps that the caller and the people called have recorded. */
export function ringOf({ caller, steps }: Relations, { me, called, untilMs }: RingContext): Ring {
  const by = (step: Step) => steps.filter(({ value }) => value === step).map(({ user }) => user);
  const acceptedBy = by('accepted');
  const declinedBy = by('declined').filter((user) => user !== caller && !acceptedBy.includes(user));
  const rings = untilMs !== undefined && !by('ended').includes(caller);
  const stateOf = (): Ring['state'] => {
    if (me === caller ? acceptedBy.length > 0 : acceptedBy.includes(me)) return 'accepted';
    if (me !== caller) return declinedBy.includes(me) ? 'declined' : rings ? 'ringing' : 'missed';
    if (declinedBy.length >= Math.max(1, called)) return 'declined';
    return rings ? 'calling' : 'unanswered';
  };
  return { state: stateOf(), ...(rings && { untilMs }), acceptedBy, declinedBy };
}

/** [RING-5] Only the durations reported by people who took part in the call count. */
export function timeOf(
  { state, acceptedBy }: Ring,
  relations: readonly { readonly user: Id; readonly value: number }[],
  { me, caller }: { readonly me: Id; readonly caller: Id },
): Pick<Ring, 'seconds'> {
  const times = relations.filter(({ user }) => user === caller || acceptedBy.includes(user));
  if (state !== 'accepted' || times.length === 0) return {};
  const own = times.find(({ user }) => user === me);
  return { seconds: own?.value ?? Math.max(...times.map(({ value }) => value)) };
}

interface CallParticipants {
  /** `others` lists the other members of the pool, and `othersInCall` lists those who are in the pool's call. */
  readonly others: readonly Id[];
  readonly othersInCall: readonly Id[];
  readonly isInCall: boolean;
}

/**
 * [RING-2] Returns the step that the calling device writes next. A device that has not received the call's message
 * joins without writing `accepted`, so the caller writes that step instead.
 */
export function callerStep(ring: Ring, scene: CallParticipants): Step | undefined {
  const { others, othersInCall, isInCall } = scene;
  if (ring.state !== 'accepted' && isInCall && othersInCall.length > 0) return 'accepted';
  const answered = [...ring.acceptedBy, ...ring.declinedBy, ...othersInCall];
  const waits = others.some((user) => !answered.includes(user));
  return isInCall && waits && ring.untilMs !== undefined ? undefined : 'ended';
}
