// The control or bulk channel of a connection. It begins as a data channel, and two programs may move it to a TLS socket
// (extra/move.ts) without the rest of the engine noticing.

import type { Bytes } from '@rockpool/protocol';
import type { Channel, ChannelEvents } from '../../base/ports.ts';

export type ChannelWriter = Pick<Channel, 'send' | 'bufferedBytes'>;

export class MovableChannel {
  readonly label: 'control' | 'bulk';
  /** The engine's handlers. */
  readonly handlers: ChannelEvents;
  /** Gets the events of the data channel. */
  listener: ChannelEvents;
  /** Takes the frames that are sent. Undefined until the data channel exists. */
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

  /** To be given to the data channel. */
  events(): ChannelEvents {
    return {
      onOpen: () => this.listener.onOpen(),
      onMessage: (frame) => this.listener.onMessage(frame),
      onClose: () => this.listener.onClose(),
      onDrained: () => this.listener.onDrained(),
    };
  }
}
