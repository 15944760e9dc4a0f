// Passes each frame that a node sends without a request to the component that it concerns.

import { type Bytes, equalBytes, type Ref, type ServerFrame } from '@rockpool/protocol';
import type { Pairing } from '../identity/pairing/pairing.ts';
import type { Mesh } from '../net/mesh/mesh.ts';
import type { FeatureContext } from './context.ts';
import type { FeatureLoader } from './feature-loader.ts';
import { say } from './texts.ts';

interface Receivers extends Pick<FeatureContext, 'account' | 'chains' | 'notify'> {
  readonly features: FeatureLoader;
  readonly mesh: Mesh;
  readonly pairing: Pairing;
  connectedPool(ref: Ref): object | undefined;
}

export function routeServerFrame(
  engine: Receivers,
  frame: ServerFrame,
  onChainChanged: (frame: Extract<ServerFrame, { type: 'changed' }>) => void,
): void {
  for (const plugin of engine.features.plugins()) plugin.onServerFrame?.(frame);
  const { mesh } = engine;
  const account = engine.account();
  const isOpen = 'pool' in frame && engine.connectedPool(frame.pool) !== undefined;
  const isSelf = (device: Bytes) => account && equalBytes(device, account.device);
  const online = ([user, device]: readonly [Ref, Bytes]) => ({ user, device });
  if (frame.type === 'online' && isOpen)
    mesh.onOnlineList(frame.pool, frame.devices.map(online), frame.more === 1);
  else if (frame.type === 'onlineChanged' && isOpen)
    mesh.onOnlineChanged(frame.pool, frame.up.map(online), frame.down);
  else if (frame.type === 'signal' && isOpen && !isSelf(frame.from)) mesh.onSignal(frame);
  else if (frame.type === 'changed') onChainChanged(frame);
  else if (frame.type === 'deleted') engine.chains.setDeleted(frame.user, true);
  else if (frame.type === 'meets' && isSelf(frame.device) === false)
    engine.notify('info', say('pairingElsewhere'));
  else if (frame.type === 'met' || frame.type === 'passed' || frame.type === 'parted')
    engine.pairing.onFrame(frame);
}
