// [CAST-5] Caches the newest packets of a broadcast, which a new child receives first.

import { CACHE_BYTES_MAX, CACHE_MS, CACHE_PACKETS_MAX } from './limits.ts';
import type { SignedPacket } from './packets.ts';

export class PacketCache {
  /** The packets are sorted by sequence number, and the numbers may have gaps. */
  readonly #packets: SignedPacket[] = [];
  #bytes = 0;
  #keySeq = 0;

  get newest(): SignedPacket | undefined {
    return this.#packets.at(-1);
  }

  add(packet: SignedPacket): void {
    const packets = this.#packets;
    packets.splice(packets.findLastIndex(({ seq }) => seq < packet.seq) + 1, 0, packet);
    const newest = packets.at(-1) ?? packet;
    this.#bytes += packet.body.length;
    if (packet.isKey) this.#keySeq = packet.seq;
    for (let [oldest] = packets; oldest !== undefined && oldest !== newest; [oldest] = packets) {
      const isNeeded = oldest.seq >= this.#keySeq || newest.time - oldest.time <= CACHE_MS;
      if (isNeeded && this.#bytes <= CACHE_BYTES_MAX && packets.length <= CACHE_PACKETS_MAX) return;
      this.#bytes -= oldest.body.length;
      packets.shift();
    }
  }

  /**
   * Returns the cached packets that a joining child lacks. Video continues after the child's last packet if possible,
   * and otherwise starts at the newest key frame. A new listener gets no old sound, which it would not play.
   */
  after(seq: number, picture: number): readonly SignedPacket[] {
    const since = (this.newest?.time ?? 0) - CACHE_MS;
    const sounds = this.#packets.filter(
      (it) => it.lane === 'sound' && it.seq > seq && it.time >= since,
    );
    const pictures = this.#packets.filter((it) => it.lane === 'picture' && it.index > picture);
    const goesOn = picture > 0 && pictures[0]?.index === picture + 1;
    return [
      ...sounds.slice(seq > 0 ? 0 : -1),
      ...pictures.slice(goesOn ? 0 : pictures.findLastIndex(({ isKey }) => isKey)),
    ];
  }
}
