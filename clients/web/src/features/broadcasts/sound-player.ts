// Decodes a broadcast's audio and schedules it on the audio thread at once, so that the audio plays on time however
// busy the page is.

import type { BroadcastTracks } from '@rockpool/client-core';
import { log, logged } from '../../platform/log.ts';
import type { Loudness } from './loudness.ts';
import { isSupported, type Player, type Timing } from './players.ts';

type Track = NonNullable<BroadcastTracks['audio']>;
type Play = (buffer: AudioBuffer, timestampUs: number) => void;

/** A decoder with more queued chunks than this is not keeping up. Even a film's long playout buffer has fewer. */
const QUEUED_CHUNKS_MAX = 400;
/** A decoder that lags by this much is replaced. A smaller lag just makes the playout delay grow. */
const BEHIND_MS = 500;
/** Audio that is due within this time of the previous buffer's end is played directly after that buffer, without a gap. */
const TOLERANCE_S = 0.1;
/** The gain of the surround channels is low, because up to five of them are added to each stereo side. */
const SURROUND_GAIN = 0.25;

/** Returns undefined if this browser cannot decode the track. */
export async function soundPlayer(
  track: Track,
  output: AudioNode,
  { playout, meter }: Timing,
  loudness: Loudness,
): Promise<Player | undefined> {
  const { context } = output;
  let endS = 0;
  const play: Play = (buffer, timestampUs) => {
    const [nowMs, nowS] = [performance.now(), context.currentTime];
    // The end of decoding is reported as another arrival, so that the playout delay grows for a slow decoder as it does
    // for a slow connection.
    playout.onArrived(timestampUs, nowMs, true);
    const dueS = nowS + (playout.dueMs(timestampUs) - nowMs) / 1000;
    const isInSync = endS > nowS && Math.abs(endS - dueS) < TOLERANCE_S;
    // The start is rounded to a whole sample, because a buffer that begins between two samples would click.
    const startS = isInSync ? endS : Math.round(dueS * context.sampleRate) / context.sampleRate;
    if (context.state !== 'running' || startS < Math.max(nowS, endS)) return;
    const node = new AudioBufferSourceNode(context, { buffer });
    node.connect(output);
    node.start(startS);
    endS = startS + buffer.duration;
    meter.onSound(nowMs + (startS - nowS) * 1000, buffer.duration * 1000);
    for (let channel = 0; channel < buffer.numberOfChannels; channel++)
      loudness.add(
        buffer.getChannelData(channel),
        (buffer.duration * 1000) / buffer.numberOfChannels,
      );
  };
  return (
    (await wasmOpusDecoder(track, play).catch(logged('The decoder for Opus did not start.'))) ??
    (await browserDecoder(track, play, playout))
  );
}

async function browserDecoder(
  { channels: numberOfChannels, ...track }: Track,
  play: Play,
  playout: Timing['playout'],
): Promise<Player | undefined> {
  const config = { ...track, numberOfChannels };
  if (!(await isSupported(() => AudioDecoder.isConfigSupported(config)))) return undefined;
  // The chunks' timestamps are queued here, because decoders compute their output's timestamps themselves, and get them
  // wrong after a lost chunk.
  let timestamps: number[] = [];
  const output = (data: AudioData) => {
    play(downmixUnusualChannels(bufferOf(data)), timestamps.shift() ?? 0);
    data.close();
  };
  const error = (cause: unknown) => log.warn('The sound of a broadcast was not decoded.', cause);
  let decoder: AudioDecoder | undefined;
  const close = () => void (decoder?.state === 'configured' && decoder.close());
  return {
    add({ timestampUs: timestamp, data }) {
      // A decoder that has fallen behind is replaced, because it would keep decoding audio that is too late to be
      // played.
      const [oldest] = timestamps;
      const isBehind =
        oldest !== undefined && playout.dueMs(oldest) < performance.now() - BEHIND_MS;
      if (isBehind || timestamps.length >= QUEUED_CHUNKS_MAX) close();
      if (decoder?.state !== 'configured') {
        decoder = new AudioDecoder({ output, error });
        decoder.configure(config);
        timestamps = [];
      }
      timestamps.push(timestamp);
      decoder.decode(new EncodedAudioChunk({ type: 'key', timestamp, data }));
    },
    close,
  };
}

function bufferOf(data: AudioData): AudioBuffer {
  const { numberOfChannels, numberOfFrames: length, sampleRate } = data;
  const buffer = new AudioBuffer({ numberOfChannels, length, sampleRate });
  for (let planeIndex = 0; planeIndex < numberOfChannels; planeIndex++)
    data.copyTo(buffer.getChannelData(planeIndex), { planeIndex, format: 'f32-planar' });
  return buffer;
}

/**
 * Mixes unusual channel counts down to stereo. Web Audio mixes down only four and six channels; of any other number it
 * plays the first two, but a film's speech is in the third. Codecs order the remaining channels differently, so each of
 * those is added to both sides.
 */
function downmixUnusualChannels(buffer: AudioBuffer): AudioBuffer {
  const { numberOfChannels, length, sampleRate } = buffer;
  if ([1, 2, 4, 6].includes(numberOfChannels)) return buffer;
  const stereo = new AudioBuffer({ numberOfChannels: 2, length, sampleRate });
  for (const side of [0, 1]) {
    const mixed = stereo.getChannelData(side);
    mixed.set(buffer.getChannelData(side));
    for (let channel = 2; channel < numberOfChannels; channel++) {
      const samples = buffer.getChannelData(channel);
      const gain = channel === 2 ? Math.SQRT1_2 : SURROUND_GAIN;
      for (let at = 0; at < length; at++) mixed[at] = (mixed[at] ?? 0) + gain * (samples[at] ?? 0);
    }
  }
  return stereo;
}

/**
 * Decodes Opus with WebAssembly, because Safari has no AudioDecoder before version 26. Other browsers use this decoder
 * too, because their own passes each chunk to another thread and back, and so falls behind on a busy machine.
 */
async function wasmOpusDecoder(
  { codec, channels }: Track,
  play: Play,
): Promise<Player | undefined> {
  if (codec !== 'opus' || channels < 1 || channels > 2) return undefined;
  // An iPhone in Lockdown Mode has no WebAssembly.
  if (!('WebAssembly' in window)) return undefined;
  const { OpusDecoder } = await import('opus-decoder');
  const decoder = new OpusDecoder({ channels });
  await decoder.ready;
  return {
    add({ timestampUs, data }) {
      const { channelData, samplesDecoded: length, sampleRate } = decoder.decodeFrame(data);
      // A damaged chunk gives no samples, and so counts as a gap.
      if (length <= 0) return;
      const buffer = new AudioBuffer({ numberOfChannels: channels, length, sampleRate });
      for (const [channel, samples] of channelData.entries())
        buffer.getChannelData(channel).set(samples.subarray(0, length));
      play(buffer, timestampUs);
    },
    close: () => decoder.free(),
  };
}
