// A browser writes a recording as a stream, without a duration or an index, so players cannot wind it. This copies its
// packets into a file that has both. Nothing is encoded again.

import {
  BlobSource,
  Conversion,
  Input,
  MATROSKA,
  MP4,
  Mp4OutputFormat,
  Output,
  StreamTarget,
  type StreamTargetChunk,
  WEBM,
  WebMOutputFormat,
} from 'mediabunny';

export async function repack(recorded: Blob, container: 'webm' | 'mp4'): Promise<Blob> {
  // A recording of hours would not fit into one buffer, but a browser can keep the parts of a blob on its disk.
  let file = new Blob();
  const write = ({ position, data }: StreamTargetChunk) => {
    const gap = new Uint8Array(Math.max(0, position - file.size));
    file = new Blob([file.slice(0, position), gap, data, file.slice(position + data.length)]);
  };
  const input = new Input({ source: new BlobSource(recorded), formats: [WEBM, MATROSKA, MP4] });
  try {
    const output = new Output({
      format: container === 'webm' ? new WebMOutputFormat() : new Mp4OutputFormat(),
      target: new StreamTarget(new WritableStream({ write }), { chunked: true }),
    });
    const copy = { mode: 'forced', shiftTolerance: Number.POSITIVE_INFINITY } as const;
    const conversion = await Conversion.init({ input, output, copy });
    if (conversion.discardedTracks.length > 0) throw new Error('a track cannot be copied');
    await conversion.execute();
    return file;
  } finally {
    input.dispose();
  }
}
