// Renders a pool's avatar.

import type { PoolView } from '@rockpool/client-core';
import { MonitorSmartphone } from 'lucide-react';
import { Avatar } from './avatar.tsx';

/** "My devices" uses the hue of the accent colour. */
const OWN_POOL_HUE = 177;

export function PoolAvatar(props: {
  readonly pool: PoolView;
  readonly isOwn: boolean;
  readonly online?: boolean;
}) {
  const look = props.isOwn ? { hue: OWN_POOL_HUE, icon: <MonitorSmartphone /> } : {};
  return (
    <Avatar
      name={
        props.pool.hasInventedName || props.pool.chat?.partner.isNameUnknown
          ? (props.pool.invitedAs?.pool ?? '?')
          : props.pool.name
      }
      hue={props.pool.hue}
      picture={props.pool.picture}
      online={props.online}
      square={props.pool.chat === undefined}
      {...look}
    />
  );
}
