// Manages the WebRTC connection between a visitor and the device that serves a file link, on either side. The visitor
// makes the offer, and the connection is never renegotiated. The peer is authenticated by the certificate fingerprint
// in its session description, which only somebody with the link's key can have encrypted.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { type Bytes, utf8 } from '@rockpool/protocol';
import type { AnonymousSessionSignal } from '@rockpool/protocol/file-link';
import type { Channel, ChannelEvents, IcePaths, PeerConnection } from '../../base/ports.ts';
import { CONNECT_TIMEOUT_MS } from '../../net/limits.ts';
import { openConnection } from '../../net/paths/hidden-address.ts';
import type { LinkPlatform } from './link-key.ts';

const LABEL = 'file';

export interface SessionConnectionDeps extends Omit<ChannelEvents, 'onClose'> {
  readonly platform: LinkPlatform;
  readonly paths: IcePaths;
  readonly id: Bytes;
  /** Resolves when the next signal may be sent. */
  send(signal: AnonymousSessionSignal): Promise<unknown>;
  /** Called once, whatever ended the connection. */
  onClose(): void;
}

export class SessionConnection {
  channel: Channel | undefined;
  readonly #deps: SessionConnectionDeps;
  readonly #connection: PeerConnection;
  readonly #cancelTimeout: () => void;
  /** Signals are sent and applied in order, so no candidate comes before its description. */
  readonly #steps = new SerialQueue();
  #isClosed = false;

  /** `visitor` is given only on the visitor's side, which makes the offer. */
  constructor(deps: SessionConnectionDeps, visitor?: Bytes) {
    const { platform, paths, id: connection } = deps;
    this.#deps = deps;
    this.#cancelTimeout = platform.clock.after(CONNECT_TIMEOUT_MS, () => this.close());
    this.#connection = openConnection(platform.peers, paths, {
      onNegotiationNeeded: () => {},
      onCandidate: (candidate, mid) => {
        if (candidate !== '')
          this.#inOrder(() => deps.send({ type: 'candidate', connection, candidate, mid }));
      },
      onChannel: (channel, listen) => {
        if (this.channel !== undefined || channel.label !== LABEL) return channel.close();
        this.channel = channel;
        listen(this.#channelEvents());
      },
      onState: (state) => {
        if (state === 'failed' || state === 'closed') this.close();
      },
    });
    if (visitor === undefined) return;
    this.channel = this.#connection.createChannel(LABEL, this.#channelEvents());
    this.#inOrder(async () => {
      await deps.send({ type: 'offer', connection, visitor, sdp: await this.#describe() });
    });
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  onSignal(signal: AnonymousSessionSignal): void {
    const { id: connection, send } = this.#deps;
    this.#inOrder(async () => {
      if (signal.type === 'candidate') {
        // The error is ignored, because a candidate that the platform refuses does not affect the connection.
        await this.#connection.addCandidate(signal.candidate, signal.mid).catch(() => {});
      } else if (signal.type !== 'refusal') {
        const sdp = new TextDecoder().decode(signal.sdp);
        await this.#connection.setRemoteDescription(signal.type, sdp);
        if (signal.type === 'offer')
          await send({ type: 'answer', connection, sdp: await this.#describe() });
      }
    });
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#cancelTimeout();
    this.#connection.close();
    this.#deps.onClose();
  }

  async #describe(): Promise<Bytes> {
    return utf8((await this.#connection.setLocalDescription()).sdp);
  }

  #channelEvents(): ChannelEvents {
    const { onOpen, onMessage, onDrained } = this.#deps;
    return {
      onOpen: () => {
        this.#cancelTimeout();
        onOpen();
      },
      onMessage,
      onDrained,
      onClose: () => this.close(),
    };
  }

  #inOrder(step: () => Promise<unknown>): void {
    this.#steps.run(() => (this.#isClosed ? undefined : step())).catch(() => this.close());
  }
}
