// Finds the declaration of a record's kind, in either log.

import type { SecondKindRules } from './kinds/kind.ts';
import { CHANGE, INTRODUCTION, MESSAGE, UNKNOWN } from './kinds/meaning.ts';
import type { AnyHeader, RECORD_KINDS } from './record.ts';
import { SECOND_KINDS } from './second-bodies.ts';

type Declared = Omit<SecondKindRules, 'body'>;

const FIRST_KINDS = new Map<string, Declared>(
  Object.entries({
    text: { ...MESSAGE, isContent: true },
    file: { ...MESSAGE, isContent: true, tag: 'file' },
    profile: { ...INTRODUCTION, isState: true, standingRank: 4 },
    pool: { ...CHANGE, counted: 'never', isState: true, standingRank: 2 },
  } satisfies Record<(typeof RECORD_KINDS)[number], Declared>),
);

export function kindPropertiesOf(header: Pick<AnyHeader, 'kind' | 'flags'>): Declared {
  // Only the headers of second logs have flags.
  return (header.flags === undefined ? FIRST_KINDS : SECOND_KINDS).get(header.kind) ?? UNKNOWN;
}
