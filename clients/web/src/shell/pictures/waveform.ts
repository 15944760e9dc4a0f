// Computes the waveform that is shown for a voice message.

export const WAVEFORM_BARS = 40;

/** Splits the sound into equal intervals and returns each interval's loudness, scaled so that the loudest is 255. */
export function waveformOf(samples: Float32Array): readonly number[] {
  const step = samples.length / WAVEFORM_BARS;
  const levels = Array.from({ length: WAVEFORM_BARS }, (_, at) => {
    const part = samples.subarray(Math.floor(at * step), Math.ceil((at + 1) * step));
    return Math.sqrt(part.reduce((sum, sample) => sum + sample ** 2, 0) / Math.max(1, part.length));
  });
  const loudest = Math.max(...levels);
  return levels.map((level) => (loudest > 0 ? Math.round((255 * level) / loudest) : 0));
}
