// Declares the actions that diagnose why something does not work.

import type { AsyncActionResult } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';
import type { ConnectionReport } from './connection-report.ts';

export const doctor = {
  name: 'doctor',
  actions: {
    /** Measures this device's network and connections, which takes some seconds. */
    checkConnection: onDevice<() => AsyncActionResult<ConnectionReport>>(),
    /** Returns the engine's latest errors and warnings, one line each, newest last. The lines contain no content and no keys. */
    recentFailures: onDevice<() => AsyncActionResult<readonly string[]>>(),
  },
} as const;
