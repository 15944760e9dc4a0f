// What the extra connections need from the first connection of two devices.

import type { Bytes } from '@rockpool/protocol';
import type { ExtraSignal } from '@rockpool/protocol/extra';
import type { IcePaths, PeerConnection, Platform } from '../../ports.ts';
import type { ConnectionParties } from '../hello.ts';
import type { PeerHandlers } from '../peer.ts';

export interface ExtraParts {
  readonly platform: Platform;
  readonly parties: ConnectionParties;
  readonly first: Pick<PeerConnection, 'addresses' | 'stats'>;
  readonly handlers: PeerHandlers;
  sign(message: Bytes): Promise<Bytes>;
  paths(): IcePaths | undefined;
}

export interface ExtraHost extends ExtraParts {
  sendSignal(signal: ExtraSignal): void;
}
