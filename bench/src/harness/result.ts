// Computes the result of a bench from its samples. A ratio is the median of the ratios in each round, since the machine's
// load is similar within a round.
import type { Contestant, RatioSpec, Sample } from './bench.ts';
import { type Figures, nested } from './figures.ts';
import type { Commit, Machine } from './machine.ts';
import { type Spread, spreadOf } from './spread.ts';

const DIGITS = 4;

export interface BenchResult {
  readonly name: string;
  /** The medians of all rounds. */
  readonly ours: Figures;
  readonly peers: Readonly<Record<string, Figures>>;
  /** Our figure divided by that of the other contestant. */
  readonly ratio: Figures;
  /** By contestant and flat name of the figure. */
  readonly spread: Readonly<Record<string, Readonly<Record<string, Spread>>>>;
  /** By peer and flat name: the ratio of every figure that both have, unless the peer's was 0 in a round. */
  readonly paired: Readonly<Record<string, Readonly<Record<string, Spread>>>>;
  readonly contestants: Readonly<Record<string, string>>;
  readonly rounds: number;
  readonly seconds: number;
  readonly machine: Machine;
  readonly commit: Commit | undefined;
  readonly date: string;
}

export interface Measured {
  readonly name: string;
  readonly contestants: readonly Contestant[];
  readonly ratios: readonly RatioSpec[];
  readonly samples: ReadonlyMap<string, readonly Sample[]>;
  readonly rounds: number;
  readonly seconds: number;
  readonly machine: Machine;
  readonly commit: Commit | undefined;
  readonly date: string;
}

export function resultOf({
  name,
  contestants,
  ratios,
  samples,
  ...context
}: Measured): BenchResult {
  const spread: Record<string, Record<string, Spread>> = {};
  for (const [key, rounds] of samples) spread[key] = spreadsOf(rounds);
  const ratioSpread: Record<string, Spread> = {};
  for (const { key, figure, of: ours = 'ours', peer } of ratios) {
    const theirs = samples.get(chosen(peer, (it) => spread[it]?.[figure]?.median ?? Number.NaN));
    const inRounds = ratiosOf(figure, samples.get(ours) ?? [], theirs ?? []);
    ratioSpread[key] = rounded(spreadOf(inRounds));
  }
  const peers = contestants.filter(({ key }) => key !== 'ours');
  return {
    name,
    ours: medians(spread['ours']),
    peers: Object.fromEntries(peers.map(({ key }) => [key, medians(spread[key])])),
    ratio: medians(ratioSpread),
    spread: { ...spread, ratio: ratioSpread },
    paired: Object.fromEntries(
      peers.map(({ key }) => [key, pairedOf(samples.get('ours') ?? [], samples.get(key) ?? [])]),
    ),
    contestants: Object.fromEntries(contestants.map(({ key, description }) => [key, description])),
    ...context,
  };
}

function chosen(peer: RatioSpec['peer'], medianOf: (key: string) => number): string {
  if (typeof peer === 'string') return peer;
  const [keys, sign] = 'lowestOf' in peer ? [peer.lowestOf, 1] : [peer.highestOf, -1];
  return keys.reduce((best, key) => (sign * medianOf(key) < sign * medianOf(best) ? key : best));
}

function spreadsOf(rounds: readonly Sample[]): Record<string, Spread> {
  const figures = Object.keys(rounds[0] ?? {});
  return Object.fromEntries(
    figures.map((figure) => [
      figure,
      rounded(spreadOf(rounds.map((sample) => figureOf(sample, figure)))),
    ]),
  );
}

function pairedOf(ours: readonly Sample[], peer: readonly Sample[]): Record<string, Spread> {
  const figures = Object.keys(ours[0] ?? {}).filter((it) => peer.every((sample) => sample[it]));
  return Object.fromEntries(figures.map((it) => [it, rounded(spreadOf(ratiosOf(it, ours, peer)))]));
}

function ratiosOf(figure: string, ours: readonly Sample[], peer: readonly Sample[]): number[] {
  return ours.map((sample, round) => figureOf(sample, figure) / figureOf(peer[round], figure));
}

function figureOf(sample: Sample | undefined, figure: string): number {
  const value = sample?.[figure];
  if (value === undefined) throw new Error(`a round has no figure ${figure}`);
  return value;
}

function medians(spreads: Readonly<Record<string, Spread>> | undefined): Figures {
  return nested(Object.entries(spreads ?? {}).map(([figure, { median }]) => [figure, median]));
}

function rounded({ median, min, max }: Spread): Spread {
  const round = (value: number): number => Number(value.toPrecision(DIGITS));
  return { median: round(median), min: round(min), max: round(max) };
}
