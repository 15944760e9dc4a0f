// The feature that makes calls ring, and shows each call as a line in the conversation.

import { useView } from '../../platform/services.ts';
import type { Feature } from '../../shell/feature.ts';
import { t } from '../../shell/message/texts.ts';
import { CallLine } from './call-line.tsx';
import { IncomingCall } from './incoming-call.tsx';
import { OwnCall } from './own-call.tsx';

export const ringing: Feature = {
  messageTraits: [({ ring }) => ring && { words: t(`call.${ring.state}`) }],
  pageParts: [Ringer],
  callLines: [({ pool }) => pool.ownCall && <OwnCall pool={pool} />],
  messageBodies: [{ takes: (entry) => entry.ring !== undefined, Body: CallLine }],
};

function Ringer() {
  const { pools } = useView();
  return pools.some((pool) => pool.incomingCall) && <IncomingCall />;
}
