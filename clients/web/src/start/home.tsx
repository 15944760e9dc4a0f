// Assembles the signed-in page from the shell and all features.

import { FEATURES } from '../features.ts';
import { setScreenSource } from '../platform/first-screen.ts';
import { collectSlots } from '../shell/feature.ts';
import { Home } from '../shell/home.tsx';
import { SlotsContext } from '../shell/slots.ts';
import { setTraitSources } from '../shell/traits.ts';
import { describeScreen } from './describe-screen.ts';

export const slots = collectSlots(FEATURES);
setTraitSources(slots);
setScreenSource((pool) => describeScreen(pool, slots));

export function SignedIn() {
  return (
    <SlotsContext value={slots}>
      <Home />
    </SlotsContext>
  );
}
