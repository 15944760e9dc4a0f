// Counts the frames that a device exchanges with other devices and with its node.
import type { Channel, ChannelEvents, DirectSocket, Platform } from '@rockpool/client-core';
import { decodeClientFrame, readChannelFrame, readServerFrame } from '@rockpool/protocol';

const PING = / (ping|pong)$/;
/** The body of the signal that an agent sends to itself to notice a copy. Signals to others are sealed, and longer. */
const OWN_SIGNAL_BYTES = 16;
const STREAM_HEADER_BYTES = 4;

export class Traffic {
  readonly #frames = new Map<string, number>();
  /** Signals of the device to itself since the last reset(), sent and received. They are not among `frames`. */
  ownSignals = 0;

  /** The number of frames by direction and type since the last reset(), without pings. */
  get frames(): Readonly<Record<string, number>> {
    return Object.fromEntries([...this.#frames].filter(([name]) => !PING.test(name)));
  }

  get pings(): number {
    const pings = [...this.#frames].filter(([name]) => PING.test(name));
    return pings.reduce((sum, [, count]) => sum + count, 0);
  }

  reset(): void {
    this.#frames.clear();
    this.ownSignals = 0;
  }

  /** To be called before the engine uses the platform. */
  watch({ peers, sockets, direct }: Pick<Platform, 'peers' | 'sockets' | 'direct'>): void {
    if (direct !== undefined) {
      const { listen, dial } = direct;
      direct.listen = (key, use) => listen(key, (socket) => use(this.#counted(socket)));
      direct.dial = (target, use) => dial(target, (socket) => use(this.#counted(socket)));
    }
    const create = peers.create.bind(peers);
    peers.create = (paths, events) => {
      const connection = create(paths, {
        ...events,
        onChannel: (channel, listen) => {
          const { label } = channel;
          events.onChannel(this.#sending(channel), (heard) => listen(this.#hearing(label, heard)));
        },
      });
      const createChannel = connection.createChannel.bind(connection);
      connection.createChannel = (label, heard, ...rest) =>
        this.#sending(createChannel(label, this.#hearing(label, heard), ...rest));
      return connection;
    };
    const open = sockets.open.bind(sockets);
    sockets.open = (path, events) => {
      const onFrame = (frame: Uint8Array) => {
        this.#count('from node', readServerFrame(frame));
        events.onFrame(frame);
      };
      const socket = open(path, { ...events, onFrame });
      const send = socket.send.bind(socket);
      socket.send = (frame) => {
        this.#count('to node', decodeClientFrame(frame));
        send(frame);
      };
      return socket;
    };
  }

  #counted(socket: DirectSocket): DirectSocket {
    const [write, listen] = [socket.write.bind(socket), socket.listen.bind(socket)];
    const [sent, received] = [this.#streamCounter('to device'), this.#streamCounter('from device')];
    socket.write = (data) => {
      sent(data);
      write(data);
    };
    socket.listen = (events) => {
      const onData = (chunk: Uint8Array) => {
        received(chunk);
        events.onData(chunk);
      };
      listen({ ...events, onData });
    };
    return socket;
  }

  /** Reads one direction of a TLS socket (EXT-5). What is no control frame counts under its error code. */
  #streamCounter(direction: string): (chunk: Uint8Array) => void {
    let rest = Buffer.alloc(0);
    return (chunk) => {
      rest = Buffer.concat([rest, chunk]);
      while (rest.length >= STREAM_HEADER_BYTES) {
        const end = STREAM_HEADER_BYTES + rest.readUIntBE(1, 3);
        if (rest.length < end) return;
        const content = new Uint8Array(rest.subarray(STREAM_HEADER_BYTES, end));
        this.#count(direction, readChannelFrame(content));
        rest = rest.subarray(end);
      }
    };
  }

  #sending(channel: Channel): Channel {
    const send = channel.send.bind(channel);
    channel.send = (frame) => {
      this.#countChannel('to device', channel.label, frame);
      return send(frame);
    };
    return channel;
  }

  #hearing(label: string, events: ChannelEvents): ChannelEvents {
    const onMessage = (frame: Uint8Array) => {
      this.#countChannel('from device', label, frame);
      events.onMessage(frame);
    };
    return { ...events, onMessage };
  }

  #countChannel(direction: string, label: string, frame: Uint8Array): void {
    const isControl = label === 'control';
    this.#count(direction, isControl ? readChannelFrame(frame) : { ok: false, code: label });
  }

  #count(direction: string, frame: Frame): void {
    if (frame.ok && isOwnSignal(frame.value)) {
      this.ownSignals += 1;
      return;
    }
    const name = `${direction}: ${frame.ok ? frame.value.type : frame.code}`;
    this.#frames.set(name, (this.#frames.get(name) ?? 0) + 1);
  }
}

function isOwnSignal(frame: { readonly type: string }): boolean {
  const body = frame.type === 'signal' && 'body' in frame ? frame.body : undefined;
  return body instanceof Uint8Array && body.length === OWN_SIGNAL_BYTES;
}

type Frame =
  | { readonly ok: true; readonly value: { readonly type: string } }
  | { readonly ok: false; readonly code: string };
