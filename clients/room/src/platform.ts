// What differs between browsers and Node.

import type { AppGrant } from '@rockpool/protocol/app';
import type { IcePaths, PeerConnection, PeerConnectionEvents } from '../../core/src/base/ports.ts';
import type { VerifiedChains } from './chains.ts';

export interface Platform {
  readonly hasMedia: boolean;
  openSocket(url: string): WebSocket;
  connect(
    paths: IcePaths,
    events: PeerConnectionEvents,
  ): { readonly port: PeerConnection; readonly rtc?: RTCPeerConnection };
}

/** A pass with its private key, and what was verified under it. */
export interface Credentials {
  readonly grant: AppGrant;
  readonly key: CryptoKey;
  readonly chains?: VerifiedChains | undefined;
  keepChains?(chains: VerifiedChains): void;
}
