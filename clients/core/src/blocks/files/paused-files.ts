// While the transfer limits pause all transfers, this device answers each block request by saying that it has no
// blocks. The requester then uses other sources, instead of timing out and penalising this device.

import type { Bytes } from '@rockpool/protocol';
import type { TransferLimitPort } from '../../base/ports.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import type { FileState } from './file-state.ts';
import { haveNothing } from './have-frames.ts';

export class PausedFiles {
  readonly stop: () => void;
  readonly #limits: TransferLimitPort | undefined;
  readonly #denied = new Set<FileState>();

  /** `onReady` is called when transfers may go on, with the files that must be announced again. */
  constructor(limits: TransferLimitPort | undefined, onReady: (denied: FileState[]) => void) {
    this.#limits = limits;
    const unwatch = limits?.watch(() => {
      const denied = [...this.#denied];
      this.#denied.clear();
      onReady(denied);
    });
    this.stop = () => unwatch?.();
  }

  /** Returns true if the request has been answered with a denial. */
  denies(peer: Peer, root: Bytes, fileState: FileState | undefined): boolean {
    if (!this.#limits?.isPaused || fileState === undefined) return false;
    this.#denied.add(fileState);
    peer.send(haveNothing(root));
    return true;
  }
}
