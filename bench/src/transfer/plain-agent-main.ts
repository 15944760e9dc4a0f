// An endpoint of a plain data channel in Node, with node-datachannel and without the engine.
import { createHash, randomFillSync } from 'node:crypto';
import { type DataChannel, PeerConnection } from 'node-datachannel';
import { serveCalls } from '../harness/serve-calls.ts';
import { CHANNEL_SETTINGS } from './channel-settings.ts';
import { ReceiveBuffer } from './receive-buffer.ts';
import { MID } from './split-candidates.ts';

const connection = new PeerConnection('', { iceServers: [], disableAutoNegotiation: true });
const gathered = new Promise<void>((resolve) => {
  connection.onGatheringStateChange((state) => {
    if (state === 'complete') resolve();
  });
});
const opened = Promise.withResolvers<DataChannel>();
connection.onDataChannel(use);
let sending: Buffer = Buffer.alloc(0);
let arriving = new ReceiveBuffer(0);

serveCalls({
  offer() {
    use(connection.createDataChannel('bulk'));
    connection.setLocalDescription('offer');
    return gatheredSdp();
  },
  answer(offer) {
    connection.setRemoteDescription(offer, 'offer');
    connection.setLocalDescription('answer');
    return gatheredSdp();
  },
  setAnswer(answer) {
    connection.setRemoteDescription(answer, 'answer');
    return '';
  },
  addCandidate(candidate) {
    connection.addRemoteCandidate(candidate, MID);
    return '';
  },
  async opened() {
    await opened.promise;
    return '';
  },
  createData(bytes) {
    sending = randomFillSync(Buffer.allocUnsafe(Number(bytes)));
    return createHash('sha256').update(sending).digest('hex');
  },
  expect(bytes) {
    arriving = new ReceiveBuffer(Number(bytes));
    return '';
  },
  async receive() {
    const channel = await opened.promise;
    return `${await arriving.timed(() => channel.sendMessage('begin'))}`;
  },
  digest: () => arriving.digest(),
});

process.once('SIGTERM', () => {
  connection.close();
  process.exit();
});

async function gatheredSdp(): Promise<string> {
  await gathered;
  return connection.localDescription()?.sdp ?? '';
}

function use(channel: DataChannel): void {
  channel.setBufferedAmountLowThreshold(CHANNEL_SETTINGS.lowBytes);
  channel.onOpen(() => opened.resolve(channel));
  channel.onMessage((message) => {
    if (typeof message === 'string') send(channel);
    else arriving.add(new Uint8Array(message));
  });
  if (channel.isOpen()) opened.resolve(channel);
}

function send(channel: DataChannel): void {
  let at = 0;
  const more = () => {
    while (at < sending.length && channel.bufferedAmount() <= CHANNEL_SETTINGS.highBytes) {
      channel.sendMessageBinary(sending.subarray(at, at + CHANNEL_SETTINGS.messageBytes));
      at += CHANNEL_SETTINGS.messageBytes;
    }
  };
  channel.onBufferedAmountLow(more);
  more();
}
