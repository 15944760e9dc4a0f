// Encodes the two seconds from which the bench's film is made.
import type { Clip, FILM_TRACKS } from '../transfer/film.ts';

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
