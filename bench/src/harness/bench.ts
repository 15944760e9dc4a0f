// The interface of a bench. It compares contestants: the first one is our code, the others are comparable programs.

import type { Spread } from './spread.ts';

/** The figures from one measurement of a contestant, by name. A dot in a name separates levels in the JSON. */
export type Sample = Readonly<Record<string, number>>;

/** The options of the failover bench. */
export interface FailoverOptions {
  readonly kills: number;
  readonly minutes: number;
}

export const FAILOVER_DEFAULTS: FailoverOptions = { kills: 50, minutes: 10 };

export const HEAVY_DEFAULTS = { pools: 10, chats: 40, messages: 50_000 };

export type PersonSize = Readonly<typeof HEAVY_DEFAULTS>;

/** The options of the heavy bench. */
export interface HeavyOptions {
  readonly size: PersonSize;
  /** The directory for CPU profiles. */
  readonly profiles?: string | undefined;
}

/** The options of the everyday bench. */
export interface EverydayOptions {
  readonly seed: number;
  /** The names of its parts, with commas. */
  readonly parts?: string | undefined;
  /** A file of `npm pack`. */
  readonly packed?: string | undefined;
}

export interface Contestant {
  /** The key in the JSON: `ours` for the first contestant, the program's name for the others. */
  readonly key: string;
  /** Describes the program, with its version and options. */
  readonly description: string;
  /** Starts the program, measures it once and stops it, also after an error. */
  measure(seconds: number, failover?: FailoverOptions): Promise<Sample>;
  /** Further figures, whose measuring would spoil later rounds of `measure`. They get as many rounds after those. */
  measureLast?(): Promise<Sample>;
}

/** A figure of our code divided by the same figure of another contestant. */
export interface RatioSpec {
  readonly key: string;
  readonly figure: string;
  /** The contestant to divide, if it is not `ours`. */
  readonly of?: string;
  /** A contestant, or that of several whose median is the best. */
  readonly peer:
    | string
    | { readonly lowestOf: readonly string[] }
    | { readonly highestOf: readonly string[] };
}

export interface Bench {
  readonly name: string;
  readonly summary: string;
  /** Resolves to undefined if this machine can run the bench, and otherwise to what is missing and how to get it. */
  missingRequirement(): Promise<string | undefined>;
  contestants(heavy?: HeavyOptions, everyday?: EverydayOptions): Promise<readonly Contestant[]>;
  /** Removes the files of contestants(). Also called after a failure. */
  cleanUp?(): Promise<void>;
  /** The default number of rounds, if it differs from that of other benches. */
  readonly defaultRounds?: number;
  readonly defaultSeconds?: number;
  /** Returns an error if our figures are too bad. They are still printed, but the command fails. */
  failure?(ours: Readonly<Record<string, Spread>>): string | undefined;
  /** Returns a text that follows the table, from the figures of each contestant. */
  conclusion?(all: Readonly<Record<string, Readonly<Record<string, Spread>>>>): string;
  readonly ratios: readonly RatioSpec[];
}
