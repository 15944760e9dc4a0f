// Represents the control or bulk channel of a connection. The channel begins as a WebRTC data channel, and two native
// programs may move it to a TLS socket (extra/move.ts) without the rest of the engine noticing.

import type { Bytes } from '@rockpool/protocol';
import type { Channel, ChannelEvents } from '../../base/ports.ts';

export type ChannelWriter = Pick<Channel, 'send' | 'bufferedBytes'>;

export class MovableChannel {
  readonly label: 'control' | 'bulk';
  /** The engine's handlers for this channel's events. */
  readonly handlers: ChannelEvents;
  /** The listener receives the data channel's events. It equals `handlers` until a move to TLS replaces it. */
  listener: ChannelEvents;
  /** The writer to which outgoing frames go. It is undefined until the data channel exists. */
  outlet: ChannelWriter | undefined;

  constructor(label: MovableChannel['label'], handlers: ChannelEvents) {
    this.label = label;
    this.handlers = handlers;
    this.listener = handlers;
  }

  get bufferedBytes(): number {
    return this.outlet?.bufferedBytes ?? 0;
  }

  send(frame: Bytes): boolean {
    return this.outlet?.send(frame) === true;
  }

  /** Returns the event handlers to register on the data channel. */
  events(): ChannelEvents {
    return {
      onOpen: () => this.listener.onOpen(),
      onMessage: (frame) => this.listener.onMessage(frame),
      onClose: () => this.listener.onClose(),
      onDrained: () => this.listener.onDrained(),
    };
  }
}
