// Compares what the servers say about a pool's chains with what devices say, and warns of contradictions.

import type { Ref } from '@rockpool/protocol';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import { alarmOf } from '../../identity/chains/alarm.ts';
import type { Chains } from '../../identity/chains/chains.ts';
import type { Alarm } from '../../view/pool.ts';
import type { Members } from './members.ts';

export class PoolAlarm {
  readonly #chains: Pick<Chains, 'isForked' | 'isNewer'>;
  readonly #pool: Ref;
  readonly #members: Members;
  readonly #changed: () => void;
  #peerSeq = 0;
  /** The devices (hex ids) that report a different history of the pool's chain. */
  readonly #differingDevices = new Set<string>();
  #last: Alarm | undefined;

  constructor(
    chains: Pick<Chains, 'isForked' | 'isNewer'>,
    pool: Ref,
    members: Members,
    changed: () => void,
  ) {
    this.#chains = chains;
    this.#pool = pool;
    this.#members = members;
    this.#changed = changed;
  }

  /** Records that a peer knows a newer entry of the pool's chain. */
  onPeerSeq(seq: number): void {
    this.#peerSeq = Math.max(this.#peerSeq, seq);
    this.#changed();
  }

  setPeerDiffers(device: string, differs: boolean): void {
    if (differs) this.#differingDevices.add(device);
    else this.#differingDevices.delete(device);
    this.#changed();
  }

  current(): Alarm | undefined {
    const { hasFork, hasUnreadChain, isNewer, state } = this.#members;
    const alarm = alarmOf({
      isForked: hasFork || this.#chains.isForked('pool', this.#pool),
      isNewer: isNewer || this.#chains.isNewer('pool', this.#pool),
      isContradicted: this.#differingDevices.size > 0,
      isServerBehind: this.#peerSeq > state.seq,
      hasUnreadChain,
    });
    this.#last = reuseIfEqual(this.#last, alarm);
    return this.#last;
  }
}
