// Which records a device is known to have. A removal that it makes leaves no doubt about these.

import { personOf } from '../steps.ts';
import type { Act, Facts } from './facts.ts';
import { isContested, mayBeForked } from './limits.ts';

/** These devices have met. Notes stay among the devices of their person. */
export function shareActs(facts: Facts, devices: readonly string[]): void {
  const notes = new Set([...facts.messages.values()].flatMap((it) => (it.isNote ? it.acts : [])));
  const stored = new Set(devices.flatMap((it) => [...storedBy(facts, it)]));
  for (const act of actsOf(facts).filter(({ order }) => stored.has(order))) {
    for (const device of devices) {
      const isOwn = personOf(device) === personOf(act.device);
      if (isOwn || !notes.has(act)) facts.device(device).stored.add(act.order);
    }
  }
}

/** The `order` of each act that the device has written, shown, or got in a meeting, and whose place in its log is certain. */
export function storedBy(facts: Facts, device: string): ReadonlySet<number> {
  const { stored, seen } = facts.device(device);
  const shown = new Set([...seen].map((label) => facts.texts.get(label)?.act));
  const acts = actsOf(facts).filter((it) => stored.has(it.order) || shown.has(it));
  const sure = acts.filter((it) => !isContested(facts, it) && !mayBeForked(facts, it));
  return new Set(sure.map(({ order }) => order));
}

function actsOf({ messages, settings, limits }: Facts): readonly Act[] {
  return [...[...messages.values()].flatMap(({ acts }) => acts), ...settings, ...limits];
}
