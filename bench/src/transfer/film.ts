// A film with the sizes of 720p at 1.5 Mbit/s. Its pictures are small and padded, so that they are really decoded, and yet the
// network and not the processor is measured.
import type { MediaChunk } from '@rockpool/client-core';

export const FILM_TRACKS = {
  audio: { codec: 'opus', sampleRate: 48_000, channels: 2 },
  video: { codec: 'vp8', width: 160, height: 90 },
};

const SOUND_US = 20_000;
const FRAME_US = 40_000;
const KEY_FRAME_BYTES = 80_000;
/** With one key frame and 49 of these in two seconds, the picture has 1.5 Mbit/s. */
const FRAME_BYTES = 6_020;

/** Two seconds as encoded chunks. The first picture is the key frame. */
export interface Clip {
  readonly sounds: number[][];
  readonly pictures: number[][];
}

/** Runs in the page, whose encoders it uses. */
export async function encodeClip({ audio, video }: typeof FILM_TRACKS): Promise<Clip> {
  const clip: Clip = { sounds: [], pictures: [] };
  const into = (list: number[][]) => ({
    output(chunk: EncodedAudioChunk) {
      const data = new Uint8Array(chunk.byteLength);
      chunk.copyTo(data);
      list.push([...data]);
    },
    error: reportError,
  });
  const [sound, picture] = [
    new AudioEncoder(into(clip.sounds)),
    new VideoEncoder(into(clip.pictures)),
  ];
  const shape = { sampleRate: audio.sampleRate, numberOfChannels: audio.channels };
  sound.configure({ ...shape, codec: audio.codec, bitrate: 80_000, bitrateMode: 'constant' });
  picture.configure(video);
  const numberOfFrames = 2 * audio.sampleRate;
  const data = new Float32Array(numberOfFrames * audio.channels).map(
    (_, at) => Math.sin(at / 9) / 4,
  );
  sound.encode(
    new AudioData({ ...shape, format: 'f32-planar', numberOfFrames, timestamp: 0, data }),
  );
  const canvas = new OffscreenCanvas(video.width, video.height);
  for (let at = 0; at < 50; at++) {
    canvas.getContext('2d')?.strokeRect(at * 3, 20, 20, 20);
    const frame = new VideoFrame(canvas, { timestamp: at * 40_000 });
    picture.encode(frame, { keyFrame: at === 0 });
    frame.close();
  }
  await Promise.all([sound.flush(), picture.flush()]);
  return clip;
}

/** Never ends. A decoder of VP8 ignores the bytes after a frame. */
export function* filmChunks({ sounds, pictures }: Clip): Generator<MediaChunk> {
  for (let timestampUs = 0; ; timestampUs += SOUND_US) {
    const sound = Uint8Array.from(sounds[(timestampUs / SOUND_US) % sounds.length] ?? []);
    yield { track: 'audio', isKey: true, timestampUs, data: sound };
    if (timestampUs % FRAME_US !== 0) continue;
    const at = (timestampUs / FRAME_US) % pictures.length;
    const data = new Uint8Array(at === 0 ? KEY_FRAME_BYTES : FRAME_BYTES);
    data.set(pictures[at] ?? []);
    yield { track: 'video', isKey: at === 0, timestampUs, data };
  }
}
