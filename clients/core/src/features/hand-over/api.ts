// Handing a text or a file to a page without an account, by a code of six digits.

import type { ActionResult } from '../../base/result.ts';

/** A `link` is the fragment of a link to a file, without its `#`. */
export interface Handed {
  readonly kind: 'text' | 'link';
  readonly value: string;
}

export interface HandOverEvents {
  /** Asks the person whether the other screen shows the same check number. */
  confirm(check: string): boolean | Promise<boolean>;
}

export interface HandOver {
  readonly code: string;
  /** Resolves when the other page has it, or with the reason why not. */
  done(): Promise<ActionResult>;
  cancel(): void;
}

export interface NearbyActions {
  /** The other page calls `takeOver` with the code, within two minutes. */
  handOver(handed: Handed, events: HandOverEvents): Promise<ActionResult<HandOver>>;
}
