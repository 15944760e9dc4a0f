// [CAST-5] The newest packets of a broadcast, with which a new child begins.

import type { Bytes } from '@rockpool/protocol';
import { CACHE_BYTES_MAX, CACHE_MS, CACHE_PACKETS_MAX } from './limits.ts';

export interface SignedPacket {
  readonly seq: number;
  readonly time: number;
  /** A listener can begin here. */
  readonly isKey: boolean;
  readonly body: Bytes;
  readonly sig: Bytes;
}

export class PacketCache {
  /** In the order of their seqs, which may have gaps. */
  readonly #packets: SignedPacket[] = [];
  #bytes = 0;
  #keySeq = 0;

  get newest(): SignedPacket | undefined {
    return this.#packets.at(-1);
  }

  add(packet: SignedPacket): void {
    const packets = this.#packets;
    packets.push(packet);
    this.#bytes += packet.body.length;
    if (packet.isKey) this.#keySeq = packet.seq;
    for (let [oldest] = packets; oldest !== undefined && oldest !== packet; [oldest] = packets) {
      const isNeeded = oldest.seq >= this.#keySeq || packet.time - oldest.time <= CACHE_MS;
      if (isNeeded && this.#bytes <= CACHE_BYTES_MAX && packets.length <= CACHE_PACKETS_MAX) return;
      this.#bytes -= oldest.body.length;
      packets.shift();
    }
  }

  /** The packets after `seq`, if the next one is cached. Otherwise those from the newest key frame on, or else the newest one. */
  after(seq: number): readonly SignedPacket[] {
    const later = this.#packets.filter((packet) => packet.seq > seq);
    if (seq > 0 && later[0]?.seq === seq + 1) return later;
    return later.slice(later.findLastIndex(({ isKey }) => isKey));
  }
}
