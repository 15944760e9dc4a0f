// Collects the output of a media writer in a Blob.

import { StreamTarget, type StreamTargetChunk } from 'mediabunny';

/** A Blob is used because a long video would not fit into one buffer, whereas a browser can keep a Blob's parts on disk. */
export function blobTarget() {
  let file = new Blob();
  const write = ({ position, data }: StreamTargetChunk) => {
    const gap = new Uint8Array(Math.max(0, position - file.size));
    file = new Blob([file.slice(0, position), gap, data, file.slice(position + data.length)]);
  };
  const target = new StreamTarget(new WritableStream({ write }), { chunked: true });
  return { target, written: () => file };
}
