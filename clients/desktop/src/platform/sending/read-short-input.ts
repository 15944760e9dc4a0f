// Reads a short input, such as a message's text, from standard input.

import { AgentError } from '../agent-errors.ts';
import { waitForSignals } from './end-of-input.ts';

/** Reads the whole input, up to `bytesMax` bytes. Rejects when `signal` aborts, because the input may never end. */
export async function readShortInput(
  input: AsyncIterable<Uint8Array>,
  bytesMax: number,
  signal: AbortSignal,
) {
  const chunks: Uint8Array[] = [];
  const read = async () => {
    let bytes = 0;
    for await (const chunk of input) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > bytesMax) throw new AgentError('TEXT_TOO_LONG');
    }
    await waitForSignals();
  };
  const aborted = Promise.withResolvers<never>();
  const onAbort = () => aborted.reject(signal.reason);
  signal.addEventListener('abort', onAbort);
  if (signal.aborted) onAbort();
  try {
    await Promise.race([read(), aborted.promise]);
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
  return Buffer.concat(chunks);
}
