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

/** The shell with all features in it. */
export function SignedIn() {
  return (
    <SlotsContext value={slots}>
      <Home />
    </SlotsContext>
  );
}
