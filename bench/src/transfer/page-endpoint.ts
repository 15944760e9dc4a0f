// An endpoint of a plain data channel in a browser, without the engine. installPageEnd() is serialized and runs in the page,
// so it cannot use anything outside itself.
import type { ChannelSettings } from './channel-settings.ts';

export interface PageEndpoint {
  offer(): Promise<string>;
  answer(offer: string): Promise<string>;
  setAnswer(answer: string): Promise<void>;
  addCandidate(candidate: string): Promise<void>;
  opened(): Promise<void>;
  createData(bytes: number): Promise<string>;
  expect(bytes: number): Promise<void>;
  receive(): Promise<number>;
  digest(): Promise<string>;
}

declare global {
  var pageEndpoint: PageEndpoint;
}

export function installPageEndpoint({ messageBytes, highBytes, lowBytes }: ChannelSettings): void {
  const randomBytesMax = 65_536;
  const connection = new RTCPeerConnection();
  const opened = Promise.withResolvers<RTCDataChannel>();
  connection.ondatachannel = ({ channel }) => use(channel);
  let sending = new Uint8Array(0);
  let buffer = new Uint8Array(0);
  let received = 0;
  let startedMs = 0;
  let complete = Promise.withResolvers<number>();

  const use = (channel: RTCDataChannel) => {
    channel.binaryType = 'arraybuffer';
    channel.bufferedAmountLowThreshold = lowBytes;
    channel.onopen = () => opened.resolve(channel);
    channel.onmessage = ({ data }: MessageEvent<string | ArrayBuffer>) => {
      if (typeof data === 'string') send(channel);
      else receive(new Uint8Array(data));
    };
    if (channel.readyState === 'open') opened.resolve(channel);
  };
  const send = (channel: RTCDataChannel) => {
    let at = 0;
    const more = () => {
      while (at < sending.length && channel.bufferedAmount <= highBytes) {
        channel.send(sending.subarray(at, at + messageBytes));
        at += messageBytes;
      }
    };
    channel.onbufferedamountlow = more;
    more();
  };
  const receive = (chunk: Uint8Array) => {
    buffer.set(chunk, received);
    received += chunk.length;
    if (received === buffer.length) complete.resolve(performance.now() - startedMs);
  };
  const described = async (description: RTCSessionDescriptionInit) => {
    await connection.setLocalDescription(description);
    while (connection.iceGatheringState !== 'complete') {
      await new Promise((resolve) => {
        connection.addEventListener('icegatheringstatechange', resolve, { once: true });
      });
    }
    return connection.localDescription?.sdp ?? '';
  };
  const sha256 = async (bytes: Uint8Array<ArrayBuffer>) => {
    const hash = new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
    return [...hash].map((byte) => byte.toString(16).padStart(2, '0')).join('');
  };

  globalThis.pageEndpoint = {
    async offer() {
      use(connection.createDataChannel('bulk'));
      return described(await connection.createOffer());
    },
    async answer(offer) {
      await connection.setRemoteDescription({ type: 'offer', sdp: offer });
      return described(await connection.createAnswer());
    },
    setAnswer: (answer) => connection.setRemoteDescription({ type: 'answer', sdp: answer }),
    addCandidate: (candidate) => connection.addIceCandidate({ candidate, sdpMLineIndex: 0 }),
    opened: async () => void (await opened.promise),
    createData(bytes) {
      sending = new Uint8Array(bytes);
      for (let at = 0; at < bytes; at += randomBytesMax) {
        crypto.getRandomValues(sending.subarray(at, at + randomBytesMax));
      }
      return sha256(sending);
    },
    async expect(bytes) {
      // fill() makes the system allocate the memory before the measurement.
      buffer = new Uint8Array(bytes).fill(1);
      received = 0;
      complete = Promise.withResolvers<number>();
    },
    async receive() {
      const channel = await opened.promise;
      startedMs = performance.now();
      channel.send('begin');
      return complete.promise;
    },
    digest: () => sha256(buffer),
  };
}
