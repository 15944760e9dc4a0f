// Makes a scope for a component that needs only the clock of a platform.

import type { Clock, Platform } from '../src/base/ports.ts';
import { ClosableScope } from '../src/base/scope.ts';

export function scopeOn(clock: Clock): ClosableScope {
  return new ClosableScope({ clock } as Platform);
}
