// Two connections of the same port, with the engine's perfect negotiation on both sides. Descriptions are not
// signed, because the port does not see signatures.

import {
  type Bytes,
  fromHex,
  type SignedDescription,
  sdpFingerprint,
  toHex,
  utf8,
} from '@rockpool/protocol';
import type {
  Channel,
  ChannelEvents,
  IcePaths,
  PeerConnection,
  PeerConnectionEvents,
  PeerConnectionPort,
} from '../../src/base/ports.ts';
import { Negotiation } from '../../src/net/mesh/negotiation.ts';
import { openConnection } from '../../src/net/paths/hidden-address.ts';
import { withTimeout } from './suite-test.ts';

/** Conditions that are checked after every event. */
class Conditions {
  readonly #checks = new Set<() => void>();

  until(description: string, holds: () => boolean): Promise<void> {
    const met = new Promise<void>((resolve) => {
      const check = () => {
        if (!holds()) return;
        this.#checks.delete(check);
        resolve();
      };
      this.#checks.add(check);
      check();
    });
    return withTimeout(description, met);
  }

  protected afterEvent(): void {
    for (const check of this.#checks) check();
  }
}

/** A channel of one side, with all events that it reported. */
export class TestChannel extends Conditions {
  channel: Channel | undefined;
  readonly received: Bytes[] = [];
  closed = false;
  /** Buffered bytes at the last drain event. */
  leftWhenDrained = Number.POSITIVE_INFINITY;
  isOpen = false;

  readonly events: ChannelEvents = {
    onOpen: () => this.#record(() => (this.isOpen = true)),
    onMessage: (frame) => this.#record(() => this.received.push(frame)),
    onClose: () => this.#record(() => (this.closed = true)),
    onDrained: () => this.#record(() => (this.leftWhenDrained = this.channel?.bufferedBytes ?? 0)),
  };

  #record(change: () => unknown): void {
    change();
    this.afterEvent();
  }
}

/** A signal as text, so that it can be passed between a page and Node. */
export type SideSignal =
  | {
      readonly type: 'description';
      readonly role: SignedDescription['role'];
      readonly sdp: string;
      /** Hash of the offer to which an answer belongs, in hex. */
      readonly offer?: string;
    }
  | { readonly type: 'candidate'; readonly candidate: string; readonly mid: string };

const NO_SERVERS: IcePaths = { stun: [], turn: undefined, relayOnly: false };

/** One side of a connection, with its channels by label. */
export class TestSide extends Conditions {
  readonly connection: PeerConnection;
  readonly channels = new Map<string, TestChannel>();
  /** The last local description. */
  sdp: string | undefined;
  broken: string | undefined;
  readonly #negotiation: Negotiation;
  readonly #states = new Set<string>();
  /** Delivers this side's signals to the other. */
  sendSignal: (signal: SideSignal) => void = () => {};

  constructor(
    port: PeerConnectionPort,
    polite: boolean,
    tap: Partial<PeerConnectionEvents> = {},
    paths: IcePaths = NO_SERVERS,
  ) {
    super();
    this.connection = openConnection(port, paths, {
      onNegotiationNeeded: () => {
        tap.onNegotiationNeeded?.();
        this.#negotiation.onNegotiationNeeded();
      },
      onCandidate: (candidate, mid) => this.#negotiation.onLocalCandidate(candidate, mid),
      onChannel: (channel, listen) => {
        const line = this.channel(channel.label);
        line.channel = channel;
        listen(line.events);
      },
      onState: (state) => {
        this.#states.add(state);
        tap.onState?.(state);
        this.afterEvent();
      },
    });
    this.#negotiation = new Negotiation(this.connection, polite, {
      sendDescription: async (role, sdp, offer) => {
        this.sdp = new TextDecoder().decode(sdp);
        const described = { type: 'description', role, sdp: this.sdp } as const;
        this.sendSignal(offer === undefined ? described : { ...described, offer: toHex(offer) });
      },
      sendCandidate: (candidate, mid) => this.sendSignal({ type: 'candidate', candidate, mid }),
      onBroken: (reason) => {
        this.broken = reason;
        this.afterEvent();
      },
    });
  }

  /** Connects the signals of both sides. */
  connectSignals(other: TestSide): void {
    this.sendSignal = (signal) => other.receiveSignal(signal);
    other.sendSignal = (signal) => this.receiveSignal(signal);
  }

  receiveSignal(signal: SideSignal): void {
    if (signal.type === 'candidate') {
      this.#negotiation.onRemoteCandidate(signal.candidate, signal.mid);
      return;
    }
    const { role, sdp, offer } = signal;
    const fingerprint = sdpFingerprint(sdp);
    if (!fingerprint.ok) throw new Error('the description has no certificate fingerprint');
    const unsigned = { role, sdp: utf8(sdp), ...(offer && { offer: fromHex(offer) }) };
    const description = unsigned as SignedDescription;
    this.#negotiation.onRemoteDescription({ description, sdp, fingerprint: fingerprint.value });
  }

  /** Resolves once the connection has been in this state. */
  untilState(wanted: string): Promise<void> {
    return this.until(`the connection is ${wanted}`, () => this.#states.has(wanted));
  }

  /** Resolves once the platform has refused a step. */
  untilBroken(): Promise<void> {
    return this.until('the platform refuses a step', () => this.broken !== undefined);
  }

  create(label: string, sent?: 'once'): TestChannel {
    const line = this.channel(label);
    line.channel = this.connection.createChannel(label, line.events, sent);
    return line;
  }

  channel(label: string): TestChannel {
    const line = this.channels.get(label) ?? new TestChannel();
    this.channels.set(label, line);
    return line;
  }
}
