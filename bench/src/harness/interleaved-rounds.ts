// Measures every contestant once per round, so that a busy period of the machine affects all of them. Each round starts
// with a different contestant.
import type { Contestant, FailoverOptions, Sample } from './bench.ts';

export interface Rounds {
  readonly rounds: number;
  readonly seconds: number;
  readonly failover?: FailoverOptions;
}

/** Resolves to the samples of each contestant, by its key, one per round. */
export async function interleavedRounds(
  contestants: readonly Contestant[],
  { rounds, seconds, failover }: Rounds,
  progress: (line: string) => void,
): Promise<ReadonlyMap<string, readonly Sample[]>> {
  const samples = new Map<string, Sample[]>(contestants.map(({ key }) => [key, []]));
  for (const step of ['measure', 'measureLast'] as const) {
    for (let round = 0; round < rounds; round += 1) {
      for (const { key, [step]: measure } of rotated(contestants, round)) {
        const [sample, all = []] = [await measure?.(seconds, failover), samples.get(key)];
        if (sample === undefined) continue;
        all[round] = { ...all[round], ...sample };
        const figures = Object.entries(sample).map(
          ([name, value]) => `${name} ${value.toFixed(1)}`,
        );
        progress(`round ${round + 1} of ${rounds}  ${key.padEnd(10)} ${figures.join('  ')}`);
      }
    }
  }
  return samples;
}

function rotated<Item>(items: readonly Item[], by: number): readonly Item[] {
  const first = by % items.length;
  return [...items.slice(first), ...items.slice(0, first)];
}
