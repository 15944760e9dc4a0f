// Creates the preview of a file that the person is about to send, and a smaller version of a photo.

import type { FilePreview } from '@rockpool/client-core';
import { PREVIEW_IMAGE_BYTES_MAX } from '@rockpool/protocol/conversation';
import { described, isPhoto, recordedVoices, shownType } from './preview-kind.ts';
import { drawn, encoded, stillOf } from './still.ts';
import { waveformOf } from './waveform.ts';

export const PREVIEW_SIDE_PIXELS = 320;
/**
 * Each pair is a side length in pixels and a quality. The preview uses the first pair at which it fits into
 * PREVIEW_IMAGE_BYTES_MAX.
 */
const PREVIEW_ATTEMPTS = [
  [PREVIEW_SIDE_PIXELS, 0.6],
  [PREVIEW_SIDE_PIXELS, 0.35],
  [224, 0.35],
  [128, 0.35],
] as const;
const SMALLER_SIDE_PIXELS = 2048;
/** The shorter side is not reduced below the width of a phone's screen, so that a long screenshot stays readable. */
const SHORTER_SIDE_PIXELS_MIN = 1080;
const SMALLER_QUALITY = 0.8;
/** This sample rate is enough to measure loudness, and keeps a long recording small in memory. */
const SAMPLES_PER_SECOND = 8_000;

/** Returns undefined if this browser cannot read the file. */
export async function previewOf(file: File): Promise<FilePreview | undefined> {
  if (recordedVoices.has(file)) return previewOfVoice(file);
  const still = await stillOf(typed(file), PREVIEW_SIDE_PIXELS);
  if (typeof still === 'string') return undefined;
  const { canvas, ...facts } = still;
  for (const [side, quality] of PREVIEW_ATTEMPTS) {
    const image = await encoded(drawn(canvas, canvas, side), quality);
    if (image.size <= PREVIEW_IMAGE_BYTES_MAX)
      return { ...facts, image: new Uint8Array(await image.arrayBuffer()) };
  }
  return facts;
}

async function previewOfVoice(file: File): Promise<FilePreview> {
  const decoder = new OfflineAudioContext(1, 1, SAMPLES_PER_SECOND);
  const sound = await decoder.decodeAudioData(await file.arrayBuffer());
  return {
    durationMs: Math.round(sound.duration * 1000),
    waveform: waveformOf(sound.getChannelData(0)),
  };
}

/** Resolves to the original file if it is not a photo, cannot be read, or would not get smaller. */
export async function smallerPhoto(file: File): Promise<File> {
  const content = typed(file);
  if (!isPhoto(file)) return file;
  const still = await stillOf(content, SMALLER_SIDE_PIXELS, SHORTER_SIDE_PIXELS_MIN);
  if (typeof still === 'string') return file;
  const options = { type: 'image/jpeg', quality: SMALLER_QUALITY };
  const jpeg = await still.canvas.convertToBlob(options);
  if (jpeg.size >= file.size) return file;
  const name = content.type === jpeg.type ? file.name : `${file.name.replace(/\.\w+$/, '')}.jpg`;
  return new File([jpeg], name, { type: jpeg.type, lastModified: file.lastModified });
}

function typed(file: File): Blob {
  return file.slice(0, file.size, shownType(described(file)));
}
