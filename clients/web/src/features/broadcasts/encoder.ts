// Encodes a broadcast's input with WebCodecs. The audio blocks from sound-worklet.ts set the pace and the timestamps of
// both tracks.

import type { BroadcastTracks, MediaChunk } from '@rockpool/client-core';
import { Observable } from '../../ui/observable.ts';
import type { Input, Picture } from './input.ts';
import { Loudness } from './loudness.ts';
import workletUrl from './sound-worklet.ts?worker&url';

/** The first codec that the browser can encode is used. All browsers decode VP8. */
const VIDEO_CODECS = ['vp8', 'avc1.42e028'];
const BITS_PER_CHANNEL = 40_000;
const KEY_FRAME_US = 2_000_000;
/** If more frames than this wait in the encoder, the processor is too slow, and the next frame is dropped. */
const QUEUED_FRAMES_MAX = 2;
const OPUS_RATE = 48_000;
const LEVEL_US = 100_000;

export const canEncode = () => 'AudioEncoder' in window && 'VideoEncoder' in window;

export class Encoder {
  /** The canvas shows the picture that is being sent. */
  readonly canvas = document.createElement('canvas');
  /** The level of the sound that is sent, from 0 to 1. */
  readonly level = new Observable(0);
  readonly loudness = new Loudness();
  tracks: BroadcastTracks = {};
  readonly #context: AudioContext;
  readonly #input: Input;
  #audio: AudioEncoder | undefined;
  #video: { readonly encoder: VideoEncoder; readonly config: VideoEncoderConfig } | undefined;
  #frames = 0;
  #nextFrameUs = 0;
  #nextLevelUs = 0;
  #keyFrameUs = Number.NEGATIVE_INFINITY;

  constructor(context: AudioContext, input: Input) {
    this.#context = context;
    this.#input = input;
  }

  /** Returns false if this browser can encode none of the input's tracks. */
  async prepare(onChunk: (chunk: MediaChunk) => void, error: () => void): Promise<boolean> {
    const { sound, picture } = this.#input;
    const output = (track: MediaChunk['track']) => (chunk: EncodedAudioChunk) => {
      const data = new Uint8Array(chunk.byteLength);
      chunk.copyTo(data);
      const timestampUs = Math.max(0, Math.round(chunk.timestamp));
      if (data.length > 0) onChunk({ track, isKey: chunk.type === 'key', timestampUs, data });
    };
    await this.#context.audioWorklet.addModule(workletUrl);
    const audio = sound && (await soundConfig(this.#context.sampleRate, sound.channels));
    if (audio) {
      this.#audio = new AudioEncoder({ output: output('audio'), error });
      this.#audio.configure(audio);
      const channels = audio.numberOfChannels;
      this.tracks = { audio: { codec: audio.codec, sampleRate: OPUS_RATE, channels } };
    }
    const config = picture && (await pictureConfig(picture));
    if (config) {
      const { codec, width, height } = config;
      this.#video = { encoder: new VideoEncoder({ output: output('video'), error }), config };
      this.#video.encoder.configure(config);
      Object.assign(this.canvas, { width, height });
      this.tracks = { ...this.tracks, video: { codec, width, height } };
    }
    return Boolean(audio || config);
  }

  start(): void {
    const { node, channels = 1 } = this.#input.sound ?? {};
    const blocks = new AudioWorkletNode(this.#context, 'sound-blocks', {
      channelCount: channels,
      channelCountMode: 'explicit',
      processorOptions: { channels },
    });
    blocks.port.onmessage = ({ data }) => this.#onBlock(data, channels);
    node?.connect(blocks);
    // The node outputs silence. It is connected because some browsers run only nodes that lead to the speakers.
    blocks.connect(this.#context.destination);
  }

  /** `share` is the fraction of the full video bit rate to use. */
  setQuality(share: number): void {
    const { encoder, config } = this.#video ?? {};
    if (encoder?.state !== 'configured' || config?.bitrate === undefined) return;
    encoder.configure({ ...config, bitrate: Math.round(config.bitrate * share) });
  }

  /** Resolves when the encoders have emitted their last chunks. */
  async close(): Promise<void> {
    const encoders = [this.#audio, this.#video?.encoder];
    [this.#audio, this.#video] = [undefined, undefined];
    await Promise.allSettled(encoders.map((encoder) => encoder?.flush()));
    for (const encoder of encoders) if (encoder?.state === 'configured') encoder.close();
  }

  #onBlock(data: Float32Array<ArrayBuffer>, numberOfChannels: number): void {
    const { sampleRate } = this.#context;
    const numberOfFrames = data.length / numberOfChannels;
    const timestamp = Math.round((this.#frames * 1e6) / sampleRate);
    this.#frames += numberOfFrames;
    if (this.#audio?.state === 'configured') {
      const shape = { format: 'f32-planar', sampleRate, numberOfFrames, numberOfChannels } as const;
      const sound = new AudioData({ ...shape, timestamp, data });
      this.#audio.encode(sound);
      sound.close();
      this.loudness.add(data, (numberOfFrames * 1000) / sampleRate);
    }
    if (timestamp >= this.#nextLevelUs) {
      this.#nextLevelUs = timestamp + LEVEL_US;
      this.level.set(this.loudness.takeLevel());
    }
    if (timestamp >= this.#nextFrameUs) this.#encodeFrame(timestamp);
  }

  #encodeFrame(timestamp: number): void {
    const [encoder, { picture }] = [this.#video?.encoder, this.#input];
    if (encoder?.state !== 'configured' || picture === undefined) return;
    this.#nextFrameUs = Math.max(timestamp, this.#nextFrameUs + 1e6 / picture.framesPerSecond);
    if (encoder.encodeQueueSize > QUEUED_FRAMES_MAX) return;
    draw(picture.element, this.canvas);
    const keyFrame = timestamp - this.#keyFrameUs >= KEY_FRAME_US;
    if (keyFrame) this.#keyFrameUs = timestamp;
    const frame = new VideoFrame(this.canvas, { timestamp, alpha: 'discard' });
    encoder.encode(frame, { keyFrame });
    frame.close();
  }
}

/**
 * Fits the picture into the canvas, with black borders if needed. A broadcast keeps its video size even if the shared
 * window is resized or the phone is rotated.
 */
function draw(element: HTMLVideoElement, canvas: HTMLCanvasElement): void {
  const { width, height } = canvas;
  const context = canvas.getContext('2d', { alpha: false });
  context?.fillRect(0, 0, width, height);
  if (element.videoWidth === 0) return;
  const scale = Math.min(width / element.videoWidth, height / element.videoHeight);
  const [w, h] = [element.videoWidth * scale, element.videoHeight * scale];
  context?.drawImage(element, (width - w) / 2, (height - h) / 2, w, h);
}

async function soundConfig(sampleRate: number, numberOfChannels: number) {
  const bitrate = BITS_PER_CHANNEL * numberOfChannels;
  const config = { codec: 'opus', sampleRate, numberOfChannels, bitrate };
  return (await AudioEncoder.isConfigSupported(config)).supported ? config : undefined;
}

async function pictureConfig(picture: Picture): Promise<VideoEncoderConfig | undefined> {
  const { width, height, framesPerSecond: framerate, bitsPerSecond: bitrate } = picture;
  for (const codec of VIDEO_CODECS) {
    // In the Annex B format, H.264 carries its decoder configuration in the stream.
    const format = codec.startsWith('avc') ? ({ avc: { format: 'annexb' } } as const) : {};
    const size = { width, height, framerate, bitrate };
    const config = { codec, ...size, latencyMode: 'realtime', ...format } as const;
    if ((await VideoEncoder.isConfigSupported(config)).supported) return config;
  }
  return undefined;
}
