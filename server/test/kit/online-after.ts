import { type ServerFrame, toHex } from '@rockpool/protocol';

/** The ids (hex) of the devices that are online after these frames, for a socket that watches one pool. */
export function onlineAfter(frames: readonly ServerFrame[]): ReadonlySet<string> {
  let online = new Set<string>();
  let isListed = true;
  for (const frame of frames) {
    if (frame.type === 'online') {
      if (isListed) online = new Set();
      for (const [, device] of frame.devices) online.add(toHex(device));
      isListed = frame.more === 0;
    } else if (frame.type === 'onlineChanged') {
      for (const device of frame.down) online.delete(toHex(device));
      for (const [, device] of frame.up) online.add(toHex(device));
    }
  }
  return online;
}
