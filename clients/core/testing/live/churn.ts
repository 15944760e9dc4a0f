// The simulated broadcast that tests and the bench `live` share: listeners come, and then some leave or crash while others come.

import { type Heard, SimulatedBroadcast } from './simulated-broadcast.ts';
import { LiveWorld } from './world.ts';

export interface ChurnOptions {
  readonly seed: number;
  readonly listeners: number;
  /** Devices of the pool that do not listen at first. */
  readonly others: number;
  /** One listener that forwards leaves or crashes every two seconds. */
  readonly departures: number;
}

export interface ChurnResult {
  /** Copies of each packet that the source has uploaded, before the first departure. */
  readonly sourceStreams: number;
  /** The most devices to which any device has sent at once. */
  readonly copiesMax: number;
  /** To the last listener, before the first departure. */
  readonly delayMs: number;
  /** For each departure, the longest time in which a listener got no frame. */
  readonly repairsMs: readonly number[];
  /** Listeners that lack the frames of the last second at the end. */
  readonly behind: number;
}

/** So many devices forward nothing, as on a metered network. */
const LEAF_SHARE = 0.2;
const DEPARTURE_PAUSE_MS = 2_000;

export async function broadcastWithChurn(options: ChurnOptions): Promise<ChurnResult> {
  const world = new LiveWorld(options.seed);
  const { clock, dice } = world;
  const [source, ...idle] = await world.add(1 + options.listeners + options.others, (index) => ({
    mayRelay: index < 4 || !dice.chance(LEAF_SHARE),
  }));
  if (source === undefined) throw new Error('there is no source');
  const sent = new SimulatedBroadcast(world, source);
  await clock.pass(1_000);
  const audience = new Set<Heard>(idle.splice(0, options.listeners).map((it) => sent.listen(it)));
  const most = (of: (heard: Heard) => number) => Math.max(...[...audience].map(of));
  await clock.pass(12_000);
  const before = { packets: sent.counts.packets.size, copies: sent.counts.copies };
  await clock.pass(2_000);
  const sourceStreams =
    (sent.counts.copies - before.copies) / (sent.counts.packets.size - before.packets);
  const delayMs = most((heard) => (sent.isUpToDate(heard) ? heard.delayMs : Number.NaN));
  const repairsMs: number[] = [];
  let copiesMax = 0;
  for (let count = 0; count < options.departures; count++) {
    const forwarding = [...audience].filter(({ status }) => (status?.copies ?? 0) > 0);
    const leaving = dice.pick(forwarding.length > 0 ? forwarding : [...audience]);
    audience.delete(leaving);
    if (count % 3 === 2) leaving.stop();
    else world.crash(leaving.device);
    const playing = [...audience].filter((heard) => sent.isUpToDate(heard));
    for (const heard of audience) heard.gapMs = 0;
    for (const device of idle.splice(0, 1)) audience.add(sent.listen(device));
    await clock.pass(DEPARTURE_PAUSE_MS);
    const gapsMs = playing.map(({ gapMs, arrivedMs }) =>
      Math.max(gapMs, clock.nowMs() - arrivedMs),
    );
    repairsMs.push(Math.max(0, ...gapsMs));
    const copies = most(({ status }) => status?.copies ?? 0);
    copiesMax = Math.max(copiesMax, copies, sent.status?.copies ?? 0);
  }
  await clock.pass(4_000);
  const behind = [...audience].filter((heard) => !sent.isUpToDate(heard)).length;
  return { sourceStreams, copiesMax, delayMs, repairsMs, behind };
}
