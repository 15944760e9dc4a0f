// [FILE-15] Asks other devices for the leaf hashes of a file, one frame at a time, and answers their requests.

import {
  type Bytes,
  type ChannelFrame,
  LEAVES_PER_FRAME_MAX,
  merkleTree,
  verifyMerkleProof,
} from '@rockpool/protocol';
import type { Clock } from '../../base/ports.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import { LEAF_REQUESTS_SERVED_MAX, SOURCE_SILENCE_MS } from '../limits.ts';
import type { FileRegistry } from './file-registry.ts';
import type { SharedFile } from './shared-file.ts';

type Frame<T> = Extract<ChannelFrame, { type: T }>;
type Answer = Pick<Frame<'leaves'>, 'leaves' | 'hashes'>;

const HASH_BYTES = 32;
const REFUSAL: Answer = { leaves: new Uint8Array(0), hashes: [] };

export interface ProvenLeaves {
  readonly leaves: readonly Bytes[];
  /** Returns the proof of `leaves[at]`, up to the root of the file. */
  proof(at: number): readonly Bytes[];
}

export function splitLeaves(leaves: Bytes): readonly Bytes[] {
  return Array.from({ length: Math.floor(leaves.length / HASH_BYTES) }, (_, at) =>
    leaves.subarray(at * HASH_BYTES, (at + 1) * HASH_BYTES),
  );
}

/** Returns undefined unless the answer has exactly the file's leaves from block `from` on. */
export function provenLeaves(
  { root, blocks }: Pick<SharedFile, 'root' | 'blocks'>,
  from: number,
  answer: Answer,
): ProvenLeaves | undefined {
  const count = Math.min(LEAVES_PER_FRAME_MAX, blocks - from);
  if (answer.leaves.length !== count * HASH_BYTES) return undefined;
  const leaves = splitLeaves(answer.leaves);
  const subtree = merkleTree(leaves);
  const above = answer.hashes.slice(subtree.proof(0).length);
  const subtrees = Math.ceil(blocks / LEAVES_PER_FRAME_MAX);
  if (!verifyMerkleProof(subtree.root, from / LEAVES_PER_FRAME_MAX, subtrees, above, root))
    return undefined;
  return { leaves, proof: (at) => [...subtree.proof(at), ...above] };
}

export class LeafRequests {
  readonly #clock: Clock;
  readonly #registry: FileRegistry;
  /** The map's keys are transfer numbers. Each download has at most one pending request. */
  readonly #pending = new Map<number, { readonly peer: Peer; end(answer: Answer): void }>();
  /** Counts, for each peer, the answers that are being prepared. */
  readonly #serving = new WeakMap<Peer, number>();
  #next = 0;

  constructor(clock: Clock, registry: FileRegistry) {
    this.#clock = clock;
    this.#registry = registry;
  }

  /** The answer is not verified. The answer has no leaves if the peer refuses, stays silent or disconnects. */
  ask(peer: Peer, root: Bytes, from: number): Promise<Answer> {
    const transfer = this.#next;
    this.#next = (transfer + 1) % 2 ** 32;
    return new Promise((resolve) => {
      const cancelTimer = this.#clock.after(SOURCE_SILENCE_MS, () => end(REFUSAL));
      const end = (answer: Answer) => {
        cancelTimer();
        this.#pending.delete(transfer);
        resolve(answer);
      };
      this.#pending.set(transfer, { peer, end });
      if (!peer.send({ type: 'askLeaves', transfer, root, from })) end(REFUSAL);
    });
  }

  onFrame(peer: Peer, frame: ChannelFrame): void {
    if (frame.type === 'askLeaves') void this.#answer(peer, frame);
    const request = frame.type === 'leaves' ? this.#pending.get(frame.transfer) : undefined;
    if (frame.type === 'leaves' && request?.peer === peer) request.end(frame);
  }

  removePeer(peer: Peer): void {
    for (const request of this.#pending.values()) if (request.peer === peer) request.end(REFUSAL);
  }

  stop(): void {
    for (const { end } of this.#pending.values()) end(REFUSAL);
  }

  async #answer(peer: Peer, { transfer, root, from }: Frame<'askLeaves'>): Promise<void> {
    const file = this.#registry.toServe(peer, { root, block: from })?.file;
    const count = (step: number) => this.#serving.set(peer, (this.#serving.get(peer) ?? 0) + step);
    const isBusy = (this.#serving.get(peer) ?? 0) >= LEAF_REQUESTS_SERVED_MAX;
    let answer = REFUSAL;
    if (file?.complete && file.blocks > 1 && from % LEAVES_PER_FRAME_MAX === 0 && !isBusy) {
      count(1);
      const reading = Promise.all([file.leaves(from), file.proof(from)]);
      const [leaves, hashes] = await reading.catch(() => []);
      if (leaves !== undefined && hashes !== undefined) answer = { leaves, hashes };
      count(-1);
    }
    peer.send({ type: 'leaves', transfer, ...answer });
  }
}
