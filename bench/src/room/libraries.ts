// How a page meets another with each library, as its README shows. No public STUN server or relay is used.
import type { Join } from '../../../clients/room/src/api.ts';
import { CHANNEL_SETTINGS } from '../transfer/channel-settings.ts';

export type Data = string | Uint8Array<ArrayBuffer>;
export type Send = (data: Data) => unknown;

export interface Meeting {
  readonly server: string;
  readonly room: string;
  /** Whether this page is there first, and waits for the other. */
  readonly isHost: boolean;
  onPeer(send: Send): void;
  onMessage(data: unknown): void;
}

const ROOM_MODULE = '/room.js';
const NO_SERVERS = { iceServers: [] };

/**
 * Each loads its library alone, because PeerJS starts WebRTC when it is imported, which would spare the others that time.
 * The returned function joins, and resolves when the host can be found.
 */
export const LIBRARIES = {
  async ours() {
    const { join }: { join: Join } = await import(/* @vite-ignore */ ROOM_MODULE);
    return async ({ server, room: name, onPeer, onMessage }: Meeting) => {
      const room = await join(server, { room: name });
      room.on('message', onMessage);
      room.on('join', () => onPeer((data) => room.send(data)));
    };
  },

  /** PeerJS has no rooms: the guest knows the host's id. It picks its own too, which spares it a request. */
  async peerjs() {
    const { Peer } = await import('peerjs');
    return async ({ server, room, isHost, onPeer, onMessage }: Meeting) => {
      const { hostname: host, port } = new URL(server);
      const options = { host, port: Number(port), config: NO_SERVERS };
      const peer = new Peer(isHost ? room : `${room}-guest`, options);
      const use = (connection: ReturnType<typeof peer.connect>) => {
        connection.on('data', onMessage);
        connection.on('open', () => onPeer((data) => connection.send(data)));
      };
      peer.on('connection', use);
      await new Promise((resolve, reject) => peer.on('open', resolve).on('error', reject));
      if (!isHost) use(peer.connect(room, { reliable: true }));
    };
  },

  async trystero() {
    const { createTopicStrategy } = await import('@trystero-p2p/core');
    return async ({ server, room: name, onPeer, onMessage }: Meeting) => {
      const subscribed = Promise.withResolvers<void>();
      const joinRoom = createTopicStrategy<WebSocket>({
        init: () => opened(server),
        subscribeTopic(socket, topic, deliver) {
          const listener = ({ data }: MessageEvent<string>) => {
            const message = JSON.parse(data);
            if (message.topic === topic) void deliver(topic, message.payload);
          };
          socket.addEventListener('message', listener);
          socket.send(JSON.stringify({ type: 'subscribe', topic }));
          subscribed.resolve();
          return () => {
            socket.send(JSON.stringify({ type: 'unsubscribe', topic }));
            socket.removeEventListener('message', listener);
          };
        },
        publishTopic: (socket, topic, payload) =>
          socket.send(JSON.stringify({ type: 'publish', topic, payload })),
      });
      const room = joinRoom({ appId: 'bench', rtcConfig: NO_SERVERS }, name);
      const action = room.makeAction<Data>('data');
      action.onMessage = onMessage;
      room.onPeerJoin = () => onPeer((data) => action.send(data));
      await subscribed.promise;
    };
  },

  /** It has no messages: bytes arrive in pieces. Its descriptions go through Trystero's relay. */
  bare:
    async () =>
    async ({ server, room, isHost, onPeer, onMessage }: Meeting) => {
      const { messageBytes, highBytes, lowBytes } = CHANNEL_SETTINGS;
      const socket = await opened(server);
      const connection = new RTCPeerConnection(NO_SERVERS);
      const channel = connection.createDataChannel('bare', { negotiated: true, id: 0 });
      channel.binaryType = 'arraybuffer';
      channel.bufferedAmountLowThreshold = lowBytes;
      channel.onmessage = ({ data }) => onMessage(data);
      channel.onopen = () =>
        onPeer(async (data) => {
          if (typeof data === 'string') return channel.send(data);
          for (let at = 0; at < data.length; at += messageBytes) {
            if (channel.bufferedAmount > highBytes)
              await new Promise((resolve) => (channel.onbufferedamountlow = resolve));
            channel.send(data.subarray(at, at + messageBytes));
          }
        });
      connection.onicecandidate = ({ candidate }) => {
        const payload = connection.localDescription;
        if (!candidate)
          socket.send(JSON.stringify({ type: 'publish', topic: room + !isHost, payload }));
      };
      socket.onmessage = async ({ data }) => {
        await connection.setRemoteDescription(JSON.parse(data).payload);
        if (isHost) await connection.setLocalDescription();
      };
      socket.send(JSON.stringify({ type: 'subscribe', topic: room + isHost }));
      if (!isHost) await connection.setLocalDescription();
    },
};

export type Library = keyof typeof LIBRARIES;

function opened(server: string): Promise<WebSocket> {
  const socket = new WebSocket(server.replace('http', 'ws'));
  return new Promise((resolve, reject) => {
    socket.onopen = () => resolve(socket);
    socket.onerror = () => reject(new Error(`${server} cannot be reached`));
  });
}
