import { FEATURES } from '../features.ts';
import { collectSlots } from '../shell/feature.ts';
import { Home } from '../shell/home.tsx';
import { SlotsContext } from '../shell/slots.ts';

export const slots = collectSlots(FEATURES);

/** The shell with all features in it. */
export function SignedIn() {
  return (
    <SlotsContext value={slots}>
      <Home />
    </SlotsContext>
  );
}
