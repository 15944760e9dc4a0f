// Creates an audio context that resumes whenever the browser has suspended it.

/**
 * Call this function immediately after a click, or the browser plays no sound. A phone suspends audio for a telephone
 * call or a locked screen, and may resume it only after another tap.
 */
export function runningContext(sampleRate = 0): AudioContext {
  // The context uses the audio's own sample rate, because short resampled buffers click where they meet. Every browser
  // supports the rates in this range.
  const context = new AudioContext(
    sampleRate >= 8_000 && sampleRate <= 96_000 ? { sampleRate } : {},
  );
  const closed = new AbortController();
  const resume = () => {
    if (context.state === 'closed') return closed.abort();
    // The browser refuses until the person clicks something, and that click calls `resume` again.
    if (context.state !== 'running') context.resume().catch(() => {});
  };
  context.addEventListener('statechange', resume);
  for (const type of ['visibilitychange', 'click'])
    document.addEventListener(type, resume, { signal: closed.signal });
  return context;
}
