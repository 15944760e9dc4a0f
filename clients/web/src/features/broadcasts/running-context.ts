/**
 * Call it at once after a click, or the browser plays no sound. A phone suspends sound for a telephone call or a locked screen,
 * and may resume it only after another tap.
 */
export function runningContext(): AudioContext {
  const context = new AudioContext();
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
