// A program may write its own Config, and one that was written for an earlier release lacks the later fields.

import type { Config } from './config.ts';
import { NO_FORMING } from './forming-settings.ts';

type LaterField = 'origins' | 'phoneOrigin' | 'backup' | 'relay' | 'push' | 'logFormat' | 'forming';

export interface GivenConfig
  extends Omit<Config, LaterField | 'peer'>,
    Partial<Pick<Config, LaterField>> {
  readonly peer: Omit<Config['peer'], 'announced'> & { readonly announced?: string };
}

/** What is left out stays off, as it was before the field existed. */
export function completeConfig(given: GivenConfig): Config {
  return {
    origins: [given.publicOrigin],
    phoneOrigin: undefined,
    backup: { directory: undefined, publicKey: undefined },
    relay: undefined,
    push: { services: [], notifyService: undefined },
    logFormat: 'json',
    forming: NO_FORMING,
    ...given,
    peer: { announced: '', ...given.peer },
  };
}
