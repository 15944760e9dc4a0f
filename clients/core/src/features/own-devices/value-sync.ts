// Exchanges the shared values with the person's connected devices. Both sides first compare the digests of whole
// sections, so a device that was offline or was restored from an old copy need not remember what it has missed.

import {
  type ChannelFrame,
  equalBytes,
  SHARED_SECTIONS_MAX,
  SHARED_VALUE_BYTES_MAX,
  type SharedValue,
} from '@rockpool/protocol';
import { sizeOf } from '../../identity/values/section.ts';
import type { SharedValues } from '../../identity/values/shared-values.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import { CONTROL_BUFFER_HIGH_BYTES } from '../../records/limits.ts';

/** CBOR's lengths and the version add this many bytes to a value's content. */
const VALUE_OVERHEAD_BYTES = 16;

export interface ValueSyncDeps {
  readonly values: SharedValues;
  /** Called when another device has sent all the values that this device lacked. */
  onReceivedAll(): void;
  onStoreFailed(): void;
}

interface Outbox {
  /** For each section, the map has the keys that have not been sent yet. */
  readonly unsent: Map<string, Set<string>>;
  /** The peer has sent its digests, and waits for the `valuesSent` frame that follows the values it lacks. */
  isAnswering: boolean;
}

export class ValueSync {
  readonly #deps: ValueSyncDeps;
  readonly #peers = new Map<Peer, Outbox>();

  constructor(deps: ValueSyncDeps) {
    this.#deps = deps;
  }

  addPeer(peer: Peer): void {
    this.#peers.set(peer, { unsent: new Map(), isAnswering: false });
    const all = [...this.#deps.values.sections].slice(0, SHARED_SECTIONS_MAX);
    const sections = all.map(([name, { digest }]) => [name, digest] as const);
    peer.send({ type: 'digests', sections });
  }

  removePeer(peer: Peer): void {
    this.#peers.delete(peer);
  }

  /** Sends changed values to all connected devices except `from`, the id (in hex) of the device that they came from. */
  onChanged(section: string, keys: readonly string[], from: string | undefined): void {
    for (const [peer, outbox] of this.#peers) {
      if (peer.device === from) continue;
      addUnsent(outbox, section, keys);
      this.pump(peer);
    }
  }

  onFrame(peer: Peer, frame: ChannelFrame): void {
    const { values } = this.#deps;
    const outbox = this.#peers.get(peer);
    if (outbox === undefined) return;
    if (frame.type === 'digests') {
      const digests = new Map(frame.sections);
      for (const [name, section] of values.sections) {
        const digest = digests.get(name);
        if (digest && equalBytes(digest, section.digest)) continue;
        addUnsent(outbox, name, section.values.keys());
      }
      outbox.isAnswering = true;
      this.pump(peer);
    } else if (frame.type === 'values') {
      values.receive(frame.section, frame.values, peer.device).catch(this.#deps.onStoreFailed);
    } else if (frame.type === 'valuesSent') this.#deps.onReceivedAll();
  }

  /** Sends as many values as fit into the channel's buffer. */
  pump(peer: Peer): void {
    const outbox = this.#peers.get(peer);
    if (outbox === undefined) return;
    for (const [section, keys] of outbox.unsent) {
      while (keys.size > 0) {
        if (peer.controlBufferedBytes > CONTROL_BUFFER_HIGH_BYTES) return;
        const values = this.#takePage(section, keys);
        if (values.length > 0) peer.send({ type: 'values', section, values });
      }
      outbox.unsent.delete(section);
    }
    if (outbox.isAnswering) peer.send({ type: 'valuesSent' });
    outbox.isAnswering = false;
  }

  #takePage(section: string, keys: Set<string>): readonly SharedValue[] {
    const page: SharedValue[] = [];
    let bytes = 0;
    for (const key of keys) {
      const value = this.#deps.values.sections.get(section)?.values.get(key);
      bytes += value === undefined ? 0 : sizeOf(value) + VALUE_OVERHEAD_BYTES;
      if (page.length > 0 && bytes > SHARED_VALUE_BYTES_MAX) break;
      keys.delete(key);
      if (value !== undefined) page.push(value);
    }
    return page;
  }
}

function addUnsent({ unsent }: Outbox, section: string, keys: Iterable<string>): void {
  const due = unsent.get(section) ?? new Set();
  for (const key of keys) due.add(key);
  unsent.set(section, due);
}
