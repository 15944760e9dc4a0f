// Describes a mutant of the cluster. One that nothing kills shows a gap in the tests.

import type { Mutant } from '@rockpool/system/testing';

export interface ClusterMutant extends Mutant {
  /** This issue, pull request or report describes the mistake in a real system. */
  readonly reportedIn: string;
  /** This test file must fail with the mutant. */
  readonly test?: string;
  /** The random faults do not expose this mistake, so only the mutant's test kills it. */
  readonly survivesSimulation?: true;
}
