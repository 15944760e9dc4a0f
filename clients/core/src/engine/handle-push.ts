// Passes the frames that a node sends without a request to the parts that they concern.

import { equalBytes, equalRefs, type Ref, type ServerFrame } from '@rockpool/protocol';
import { VISIT_POOL } from '@rockpool/protocol/file-link';
import type { Core } from '../core.ts';
import type { OwnDevices } from '../features/own-devices/own-devices.ts';
import type { Pairing } from '../identity/pairing/pairing.ts';
import { PAIRING_ELSEWHERE } from './device-notices.ts';

export type ChangedFrame = Extract<ServerFrame, { type: 'changed' }>;

export function handlePush(
  core: Core & {
    readonly pairing: Pairing;
    readonly own: OwnDevices | undefined;
    connectedRoom(pool: Ref): unknown;
  },
  frame: ServerFrame,
  onChanged: (frame: ChangedFrame) => void,
): void {
  const { mesh } = core;
  const isOpen = (pool: Ref) => core.connectedRoom(pool) !== undefined;
  if (frame.type === 'presence') {
    if (isOpen(frame.pool)) mesh.onOnlineList(frame.pool, frame.devices);
  } else if (frame.type === 'online') {
    const { pool, devices, more } = frame;
    if (isOpen(pool)) mesh.onOnlineList(pool, devices.map(toOnlineDevice), more === 1);
  } else if (frame.type === 'onlineChanged') {
    const { pool, up, down } = frame;
    if (isOpen(pool)) mesh.onOnlineChanged(pool, up.map(toOnlineDevice), down);
  } else if (frame.type === 'signal') {
    const self = core.account()?.device;
    if (self !== undefined && equalBytes(frame.from, self)) core.own?.copies.onSignal(frame.body);
    else if (isOpen(frame.pool)) mesh.onSignal(frame);
    else if (equalRefs(frame.pool, VISIT_POOL))
      core.own?.files.links.here.onSignal(frame.from, frame.body);
  } else if (frame.type === 'changed') {
    onChanged(frame);
  } else if (frame.type === 'meets') {
    const { device } = core.account() ?? {};
    if (device !== undefined && !equalBytes(device, frame.device)) {
      core.notify('info', PAIRING_ELSEWHERE);
    }
  } else if (frame.type === 'met' || frame.type === 'passed' || frame.type === 'parted') {
    core.pairing.onFrame(frame);
  }
}

function toOnlineDevice([user, device]: readonly [Ref, Uint8Array]) {
  return { user, device };
}
