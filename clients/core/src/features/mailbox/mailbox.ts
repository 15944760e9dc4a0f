import { failed, succeeded } from '../../base/result.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { Acted, PartOf } from '../../engine/feature.ts';
import { boxesOf } from '../../mailbox/pool-boxes.ts';
import type { Room } from '../../pool/room.ts';
import type { mailbox } from './api.ts';

export function start(_: FeatureContext, { mailbox: service }: SignIn): PartOf<typeof mailbox> {
  return {
    me: () => (typeof service.offer === 'object' ? { mailbox: service.offer } : {}),
    pool: (room) => ({
      actions: { setMailbox: (isOn) => set(room, isOn) },
      onMadeFrom: async (other) => other.mailbox?.isOn && set(room, true),
    }),
  };
}

async function set(room: Room, isOn: boolean): Acted {
  if (!room.isOwner) return failed('POOL_OWNERS_ONLY');
  await boxesOf(room).mail.parts.switch.set(isOn === true);
  return succeeded();
}
