// The cluster's thread loads this module to run the directory as its state machine (docs/internals/adr/0024).

import { createSignatureVerifier } from '@rockpool/auth';
import type { MachineModule, StateMachine } from '@rockpool/cluster';
import { createDirectory } from './directory/create-directory.ts';

export const directory: StateMachine = createDirectory({ verify: createSignatureVerifier() });

export const directoryModule: MachineModule = {
  url: new URL('./directory-machine.ts', import.meta.url).href,
  name: 'directory',
};
