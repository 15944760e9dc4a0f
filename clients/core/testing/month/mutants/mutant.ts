// Describes a mutant of the engine, with the steps of the simulation that kill it.

import type { Mutant } from '@rockpool/system/testing';
import type { Property } from '../model/violation.ts';

/** With this seed, the steps pass with today's engine, and violate this property with the mutant. */
export interface MonthMutant extends Mutant {
  readonly seed: number;
  readonly steps: string;
  readonly violates: Property;
}
