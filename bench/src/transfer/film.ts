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
