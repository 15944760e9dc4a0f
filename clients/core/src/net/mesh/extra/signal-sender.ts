// Batches the signals that set up extra connections into few frames. During a file transfer, each control frame waits
// behind a frame of file data, which takes half a second on a slow path.

import { type Bytes, encodeCbor } from '@rockpool/protocol';
import type { ExtraSignal } from '@rockpool/protocol/extra';
import type { Clock } from '../../../base/ports.ts';
import type { Peer } from '../peer.ts';
import { SIGNAL_BATCH_BYTES, SIGNAL_BATCH_MAX, SIGNAL_BATCH_MS } from './limits.ts';

export function signalSender(clock: Clock, peer: Peer): (signal: ExtraSignal) => void {
  const waiting: Bytes[] = [];
  const flush = () => {
    if (waiting.length > 0) peer.send({ type: 'extra', signals: waiting.splice(0) });
  };
  return (signal) => {
    waiting.push(encodeCbor(signal));
    const bytes = waiting.reduce((sum, { length }) => sum + length, 0);
    const isFull = waiting.length >= SIGNAL_BATCH_MAX || bytes >= SIGNAL_BATCH_BYTES;
    // TLS sockets need only one signal from each side, so that signal is sent at once.
    if (isFull || signal.type === 'direct' || signal.type === 'sockets') flush();
    else if (waiting.length === 1) clock.after(SIGNAL_BATCH_MS, flush);
  };
}
