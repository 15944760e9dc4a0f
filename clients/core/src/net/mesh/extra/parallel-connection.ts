// [EXT-7] Manages one additional WebRTC connection. Its descriptions need no signature, because they travel over the
// verified first connection, and their fingerprints bind the new connection to the first.

import { equalBytes, sdpFingerprint } from '@rockpool/protocol';
import type { ExtraSignal } from '@rockpool/protocol/extra';
import { freeBuffer } from '../../../base/free-buffer.ts';
import type { Channel, ChannelEvents, IcePaths, PeerConnection } from '../../../base/ports.ts';
import { Negotiation } from '../negotiation.ts';
import { ExtraConnection } from './extra-connection.ts';
import type { ExtraDeps } from './extra-deps.ts';
import { EXTRA_OPEN_TIMEOUT_MS, EXTRA_SIGNALS_MAX } from './limits.ts';

const LABELS = ['control', 'bulk'] as const;
type Label = (typeof LABELS)[number];

export class ParallelConnection {
  /** Undefined until the other side's first control frame arrives, which shows that it listens on both channels. */
  usable: ExtraConnection | undefined;
  readonly #deps: ExtraDeps;
  readonly #connection: PeerConnection;
  readonly #negotiation: Negotiation;
  readonly #channels: Partial<Record<Label, Channel>> = {};
  readonly #openLabels = new Set<Label>();
  readonly #cancelTimeout: () => void;
  readonly #onClosed: () => void;
  #extra: ExtraConnection | undefined;
  #signalCount = 0;
  #isClosed = false;

  constructor(deps: ExtraDeps, number: number, paths: IcePaths, onClosed: () => void) {
    const { platform, parties } = deps;
    this.#deps = deps;
    this.#onClosed = onClosed;
    this.#connection = platform.peers.create(paths, {
      onNegotiationNeeded: () => this.#negotiation.onNegotiationNeeded(),
      onCandidate: (candidate, mid) => this.#negotiation.onLocalCandidate(candidate, mid),
      onChannel: (channel, listen) => {
        const label = LABELS.find((known) => known === channel.label);
        if (label === undefined || label in this.#channels) return channel.close();
        this.#channels[label] = channel;
        listen(this.#events(label));
      },
      onState: (state) => {
        if (state === 'failed' || state === 'closed') this.close();
      },
    });
    this.#negotiation = new Negotiation(this.#connection, !parties.initiator, {
      sendDescription: async (role, sdp, offer) =>
        deps.sendSignal({ type: 'description', number, role, sdp, ...(offer && { offer }) }),
      sendCandidate: (candidate, mid) =>
        deps.sendSignal({ type: 'candidate', number, candidate, mid }),
      onBroken: () => this.close(),
    });
    this.#cancelTimeout = platform.clock.after(EXTRA_OPEN_TIMEOUT_MS, () => this.close());
    for (const label of parties.initiator ? LABELS : []) {
      this.#channels[label] = this.#connection.createChannel(label, this.#events(label));
    }
  }

  onSignal(signal: Extract<ExtraSignal, { number: number }>): void {
    if (++this.#signalCount > EXTRA_SIGNALS_MAX) return;
    if (signal.type === 'candidate') {
      this.#negotiation.onRemoteCandidate(signal.candidate, signal.mid);
      return;
    }
    const sdp = new TextDecoder().decode(signal.sdp);
    const fingerprint = sdpFingerprint(sdp);
    if (!fingerprint.ok) this.close();
    else {
      const description = { description: signal, sdp, fingerprint: fingerprint.value };
      this.#negotiation.onRemoteDescription(description);
    }
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#cancelTimeout();
    this.#negotiation.close();
    this.#connection.close();
    this.#extra?.close();
    this.#onClosed();
  }

  #events(label: Label): ChannelEvents {
    return {
      onOpen: () => {
        this.#openLabels.add(label);
        this.#open();
      },
      onMessage: (frame) => {
        if (label === 'bulk') {
          this.#extra?.onBulk(frame);
          freeBuffer(frame);
        } else {
          const isFirst = this.usable !== this.#extra;
          this.usable = this.#extra;
          this.#extra?.onControl(frame);
          if (isFirst) this.#deps.handlers.onBulkOpen();
        }
      },
      onClose: () => this.close(),
      onDrained: () => this.#extra?.onDrained(),
    };
  }

  #open(): void {
    const { control, bulk } = this.#channels;
    const isReady = control && bulk && this.#openLabels.size === LABELS.length;
    if (!isReady || this.#isClosed || this.#extra !== undefined) return;
    const live = this.#connection.remoteFingerprint();
    const announced = this.#negotiation.remoteFingerprint;
    if (announced === undefined || (live !== 'unavailable' && !equalBytes(live, announced))) {
      this.close();
      return;
    }
    this.#cancelTimeout();
    const { platform, handlers } = this.#deps;
    const transport = { control, bulk, close: () => this.close() };
    this.#extra = new ExtraConnection(platform.clock, transport, handlers);
  }
}
