// Decodes the chunks of a broadcast with WebCodecs, and plays them when they are due.

import type { BroadcastTracks, MediaChunk } from '@rockpool/client-core';
import type { Playout } from './playout.ts';

export interface Player {
  add(chunk: MediaChunk): void;
  close(): void;
}

/** A decoder with more queued chunks cannot keep up. The limit allows for the two seconds of chunks that a late listener gets. */
const QUEUED_CHUNKS_MAX = 200;
/** Sound whose timing is off by less than this is played without a break. */
const SOUND_TOLERANCE_S = 0.1;

/** Undefined if this browser cannot decode the track. */
export async function soundPlayer(
  { channels: numberOfChannels, ...track }: NonNullable<BroadcastTracks['audio']>,
  output: AudioNode,
  playout: Playout,
): Promise<Player | undefined> {
  const config = { ...track, numberOfChannels };
  if (!(await isSupported(() => AudioDecoder.isConfigSupported(config)))) return undefined;
  const { context } = output;
  // Decoders count the timestamps of their output themselves, which goes wrong after a loss.
  let timestamps: number[] = [];
  let endS = 0;
  const play = (data: AudioData) => {
    const dueMs = playout.dueMs(timestamps.shift() ?? 0);
    const [nowS, dueS] = [context.currentTime, (dueMs - performance.now()) / 1000];
    const isInStep = endS > nowS && Math.abs(endS - nowS - dueS) < SOUND_TOLERANCE_S;
    const startS = isInStep ? endS : nowS + dueS;
    if (context.state === 'running' && startS >= Math.max(nowS, endS)) {
      const node = new AudioBufferSourceNode(context, { buffer: bufferOf(data) });
      node.connect(output);
      node.start(startS);
      endS = startS + data.numberOfFrames / data.sampleRate;
    }
    data.close();
  };
  let decoder: AudioDecoder | undefined;
  return {
    add({ timestampUs: timestamp, data }) {
      if (decoder?.state !== 'configured') {
        decoder = new AudioDecoder({ output: play, error: () => {} });
        decoder.configure(config);
        timestamps = [];
      }
      if (timestamps.length >= QUEUED_CHUNKS_MAX) return decoder.close();
      timestamps.push(timestamp);
      decoder.decode(new EncodedAudioChunk({ type: 'key', timestamp, data }));
    },
    close: () => void (decoder?.state === 'configured' && decoder.close()),
  };
}

function bufferOf(data: AudioData): AudioBuffer {
  const { numberOfChannels, numberOfFrames: length, sampleRate } = data;
  const buffer = new AudioBuffer({ numberOfChannels, length, sampleRate });
  for (let planeIndex = 0; planeIndex < numberOfChannels; planeIndex++)
    data.copyTo(buffer.getChannelData(planeIndex), { planeIndex, format: 'f32-planar' });
  return buffer;
}

/** Undefined if this browser cannot decode the track. Chunks wait undecoded, because a decoder has few frames to give out. */
export async function picturePlayer(
  { width, height, ...track }: NonNullable<BroadcastTracks['video']>,
  canvas: HTMLCanvasElement,
  playout: Playout,
): Promise<Player | undefined> {
  const config = { ...track, codedWidth: width, codedHeight: height, optimizeForLatency: true };
  if (!(await isSupported(() => VideoDecoder.isConfigSupported(config)))) return undefined;
  Object.assign(canvas, { width, height });
  const output = (frame: VideoFrame) => {
    canvas.getContext('2d', { alpha: false })?.drawImage(frame, 0, 0, width, height);
    frame.close();
  };
  const waiting: MediaChunk[] = [];
  let decoder: VideoDecoder | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const closeDecoder = () => void (decoder?.state === 'configured' && decoder.close());
  const decode = ({ isKey, timestampUs: timestamp, data }: MediaChunk) => {
    if (decoder !== undefined && decoder.decodeQueueSize >= QUEUED_CHUNKS_MAX) closeDecoder();
    // A closed decoder is replaced at the next key frame.
    if (decoder?.state !== 'configured') {
      if (!isKey) return;
      decoder = new VideoDecoder({ output, error: () => {} });
      decoder.configure(config);
    }
    try {
      decoder.decode(new EncodedVideoChunk({ type: isKey ? 'key' : 'delta', timestamp, data }));
    } catch {
      // The source has marked a chunk as a key frame although it is not one.
      closeDecoder();
    }
  };
  const decodeDue = () => {
    clearTimeout(timer);
    for (let [next] = waiting; next !== undefined; [next] = waiting) {
      const waitMs = playout.dueMs(next.timestampUs) - performance.now();
      if (waitMs > 0 && waiting.length < QUEUED_CHUNKS_MAX) {
        timer = setTimeout(decodeDue, Math.ceil(waitMs));
        return;
      }
      waiting.shift();
      decode(next);
    }
  };
  return {
    add(chunk) {
      waiting.push(chunk);
      decodeDue();
    },
    close() {
      clearTimeout(timer);
      closeDecoder();
    },
  };
}

/** A browser without WebCodecs throws, and so does one that is given a nonsensical configuration. */
async function isSupported(ask: () => Promise<{ supported?: boolean }>): Promise<boolean> {
  try {
    return (await ask()).supported === true;
  } catch {
    return false;
  }
}
