// Calls that ring, and the line that each leaves in the conversation.

import { loadedSoon } from '../../platform/loaded-on-use.ts';
import { useView } from '../../platform/services.ts';
import type { Feature } from '../../shell/feature.ts';
import { onUse, partOnUse } from '../../ui/on-use.tsx';

const load = () => import('./parts.ts');
const IncomingCall = onUse(
  loadedSoon(async () => (await load()).IncomingCall),
  () => null,
);
const OwnCall = partOnUse(async () => (await load()).OwnCall);
const CallLine = partOnUse(async () => (await load()).CallLine);

export const ringing: Feature = {
  pageParts: [Ringer],
  callLines: [({ pool }) => pool.ownCall && <OwnCall pool={pool} />],
  messageBodies: [{ takes: (entry) => entry.ring !== undefined, Body: CallLine }],
};

function Ringer() {
  const { pools } = useView();
  return pools.some((pool) => pool.incomingCall) && <IncomingCall />;
}
