import type { Clock, Platform } from '../src/base/ports.ts';
import { OwnScope } from '../src/base/scope.ts';

/** A scope for a part that needs no platform. */
export function scopeOn(clock: Clock): OwnScope {
  return new OwnScope({ clock } as Platform);
}
