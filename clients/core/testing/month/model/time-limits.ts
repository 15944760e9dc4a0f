// Which time limit may have deleted a message on a device. A limit applies there until the device has heard of a later
// one, or could fetch that from the mailbox.
//
// The model counts on the mailbox once the author has had it for a minute, until it is emptied or restored, or the
// reader's keys change. Only a ruling brings a lifted limit back.

import type { Facts, Message, TimeLimit } from './facts.ts';
import { isContested, mayBeForked, mayBeOverruled } from './limits.ts';

const DAY_MS = 24 * 3_600_000;
const MAIL_LIFE_MS = 30 * DAY_MS;

/** A device has changed the limit. That overrules the limits which it had heard of, and no concurrent one. */
export function setLimit(facts: Facts, device: string, keptDays: number): void {
  const heard = [...facts.device(device).heardLimits.keys()];
  const overrules = new Set(heard.flatMap((it) => [it, ...it.overrules]));
  const limit = { ...facts.act(device), keptDays, overrules };
  facts.limits.push(limit);
  hear(facts, device, limit);
}

/** A device shows this number of days. If several changes have set it, the device has heard at least the earliest. */
export function seeLimit(facts: Facts, device: string, keptDays: number): void {
  const sure = sureLimits(facts, device);
  if (keptDays === 0 && sure.length === 0) return;
  const possible = facts.limits.filter(
    (it) => it.keptDays === keptDays && !sure.some(({ overrules }) => overrules.has(it)),
  );
  const [earliest, ...others] = possible;
  if (earliest && others.every(({ overrules }) => overrules.has(earliest)))
    hear(facts, device, earliest);
}

/** These devices have met. */
export function shareLimits(facts: Facts, devices: readonly string[]): void {
  for (const limit of new Set(devices.flatMap((it) => sureLimits(facts, it))))
    for (const device of devices) hear(facts, device, limit);
}

/** The device has had a working mailbox for a minute, so the changes that it has made wait there for all others. */
export function mailLimits(facts: Facts, author: string): void {
  for (const limit of sureLimits(facts, author).filter(({ device }) => device === author)) {
    for (const [name, { mailedLimits }] of facts.devices) {
      if (facts.remains(name) && !mailedLimits.has(limit)) mailedLimits.set(limit, facts.nowMs());
    }
  }
}

/** The device runs, and can read this much of what waits for it. */
export function seeMail(facts: Facts, device: string, reach: 'nothing' | 'mail' | 'backup'): void {
  const { mailedLimits } = facts.device(device);
  for (const limit of mailedLimits.keys()) {
    const hasEnded = reach === 'mail' && facts.nowMs() > limit.timeMs + MAIL_LIFE_MS;
    if (reach === 'nothing' || hasEnded || isContested(facts, limit))
      mailedLimits.set(limit, facts.nowMs());
  }
}

/** The mailbox was emptied or set back. */
export function loseMail(facts: Facts): void {
  for (const { mailedLimits } of facts.devices.values()) mailedLimits.clear();
}

function hear(facts: Facts, device: string, limit: TimeLimit): void {
  const { heardLimits } = facts.device(device);
  if (!heardLimits.has(limit)) heardLimits.set(limit, facts.nowMs());
}

function sureLimits(facts: Facts, device: string): readonly TimeLimit[] {
  const heard = [...facts.device(device).heardLimits.keys()];
  return heard.filter((it) => !isContested(facts, it) && !mayBeForked(facts, it));
}

/** It became too old while a limit applied on this device. A removal brings no limit back; only a person's ruling does. */
export function isTooOldOn(facts: Facts, { isNote, times }: Message, device: string): boolean {
  const { heardLimits, mailedLimits, seenMs } = facts.device(device);
  const lasting = [...heardLimits, ...mailedLimits].filter(
    ([it]) => !mayBeOverruled(facts, it) && !mayBeForked(facts, it),
  );
  const hasDeleted = (limit: TimeLimit) => {
    const heardMs = lasting.filter(([it]) => it.overrules.has(limit)).map(([, ms]) => ms);
    const ageMs = Math.min(seenMs, ...heardMs) - Math.min(...times);
    return limit.keptDays > 0 && limit.timeMs <= seenMs && ageMs > limit.keptDays * DAY_MS;
  };
  return !isNote && facts.limits.some(hasDeleted);
}

export function isTooOldSomewhere(facts: Facts, message: Message): boolean {
  return [...facts.devices.keys()].some((device) => isTooOldOn(facts, message, device));
}
