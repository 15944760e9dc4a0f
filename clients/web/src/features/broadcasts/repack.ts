// Remuxes a recording into a file with a duration and an index, without encoding it again. A browser records a stream
// that has neither, so players cannot seek in it.

import {
  BlobSource,
  Conversion,
  Input,
  MATROSKA,
  MP4,
  Mp4OutputFormat,
  Output,
  WEBM,
  WebMOutputFormat,
} from 'mediabunny';
import { blobTarget } from '../../shell/pictures/blob-target.ts';

export async function repack(recorded: Blob, container: 'webm' | 'mp4'): Promise<Blob> {
  const { target, written } = blobTarget();
  const input = new Input({ source: new BlobSource(recorded), formats: [WEBM, MATROSKA, MP4] });
  try {
    const output = new Output({
      format: container === 'webm' ? new WebMOutputFormat() : new Mp4OutputFormat(),
      target,
    });
    const copy = { mode: 'forced', shiftTolerance: Number.POSITIVE_INFINITY } as const;
    const conversion = await Conversion.init({ input, output, copy });
    if (conversion.discardedTracks.length > 0) throw new Error('a track cannot be copied');
    await conversion.execute();
    return written();
  } finally {
    input.dispose();
  }
}
