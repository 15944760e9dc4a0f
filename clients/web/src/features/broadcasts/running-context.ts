/**
 * Call it at once after a click, or the browser plays no sound. A phone suspends sound for a telephone call or a locked screen,
 * and may resume it only after another tap.
 */
export function runningContext(sampleRate = 0): AudioContext {
  // Short blocks of another rate than the context's click where they meet. Every browser has the rates of this range.
  const context = new AudioContext(
    sampleRate >= 8_000 && sampleRate <= 96_000 ? { sampleRate } : {},
  );
  const closed = new AbortController();
  const resume = () => {
    if (context.state === 'closed') return closed.abort();
    // The browser refuses until the person presses something, and then this runs again.
    if (context.state !== 'running') context.resume().catch(() => {});
  };
  context.addEventListener('statechange', resume);
  for (const type of ['visibilitychange', 'click'])
    document.addEventListener(type, resume, { signal: closed.signal });
  return context;
}
