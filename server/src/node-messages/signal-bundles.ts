// [HUB-15] Batches the signals for another node into one message if they follow each other closely, because each
// message wakes the cluster's thread at both nodes.

import type { Bytes } from '@rockpool/protocol';
import { NODE_MESSAGE_BYTES_MAX } from './node-messages.ts';

/** A signal is delayed by at most this long. */
const BUNDLE_MS = 5;

/** Returns false if the node cannot be reached. */
type Send = (node: string, message: Bytes) => boolean;

interface Bundle {
  readonly signals: Bytes[];
  bytes: number;
}

/** The first signal after a pause is sent at once, and shows whether the node can be reached. */
export function bundleSignals(
  send: Send,
  later = (run: () => void): unknown => setTimeout(run, BUNDLE_MS).unref(),
): Send {
  const bundles = new Map<string, Bundle>();
  const flush = (node: string, bundle: Bundle) => {
    bundle.bytes = 0;
    return bundle.signals.length > 0 && send(node, Buffer.concat(bundle.signals.splice(0)));
  };
  const collect = (node: string, bundle: Bundle) => {
    bundles.set(node, bundle);
    later(() => (flush(node, bundle) ? collect(node, bundle) : bundles.delete(node)));
  };
  return (node, signal) => {
    const bundle = bundles.get(node);
    if (bundle === undefined) {
      if (!send(node, signal)) return false;
      collect(node, { signals: [], bytes: 0 });
      return true;
    }
    if (bundle.bytes + signal.length > NODE_MESSAGE_BYTES_MAX && !flush(node, bundle)) return false;
    bundle.signals.push(signal);
    bundle.bytes += signal.length;
    return true;
  };
}
