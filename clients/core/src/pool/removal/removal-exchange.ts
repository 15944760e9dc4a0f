// [CLI-20] Sends a pool's removals to each connected device before any other frame. On receiving a removal, holds back
// the sender's later frames until the removal is verified. So a device always knows of a removal before it handles
// anything that was written after it.

import { type Bytes, equalRefs, findMember, type Ref, toHex } from '@rockpool/protocol';
import { newestState } from '../../identity/chains/stored-chain.ts';
import type { Peer, PeerHandlers } from '../../net/mesh/peer.ts';
import { DEVICE_REMOVALS_TOLD_MAX, FRAMES_BUFFERED_MAX } from './limits.ts';
import type { StoredChains } from './signed-removal.ts';
import type { Suspensions } from './suspensions.ts';

export interface RemovalExchangeDeps {
  readonly chains: StoredChains;
  readonly suspensions: Suspensions;
  readonly pool: Ref;
  nowMs(): number;
}

interface RemovalEntry {
  /** The hash (hex) of the chain entry. */
  readonly id: string;
  readonly envelope: Bytes;
  /** The chain entry's seq, if the entry is in the pool's stored chain. */
  readonly poolSeq?: number;
}

interface PeerKnowledge {
  /** The seq of the newest entry of the pool's chain that the device named when it connected. */
  readonly poolSeq: number;
  readonly told: Set<string>;
}

export class RemovalExchange {
  readonly #deps: RemovalExchangeDeps;
  readonly #peers = new Map<Peer, PeerKnowledge>();
  #removals: readonly RemovalEntry[] | undefined;

  constructor(deps: RemovalExchangeDeps) {
    this.#deps = deps;
  }

  /** Must be called when members, their devices or the suspensions have changed. */
  onMembersChanged(): void {
    this.#removals = undefined;
    for (const [peer, listener] of this.#peers) this.#sendNewRemovals(peer, listener);
  }

  /** `connect` registers the peer with the rest of the pool, and returns the handlers for the peer's frames. */
  addPeer(peer: Peer, poolSeq: number, connect: () => PeerHandlers): PeerHandlers {
    const listener = { poolSeq, told: new Set<string>() };
    this.#peers.set(peer, listener);
    this.#sendNewRemovals(peer, listener);
    const handlers = connect();
    let waiting: Parameters<PeerHandlers['onFrame']>[] | undefined;
    const resume = (isKnown: boolean) => {
      if (!this.#peers.has(peer)) return;
      if (!isKnown) return peer.close();
      const frames = waiting ?? [];
      waiting = undefined;
      for (const frame of frames) if (this.#peers.has(peer)) onFrame(...frame);
    };
    const onFrame: PeerHandlers['onFrame'] = (frame, via) => {
      if (waiting !== undefined) {
        if (waiting.push([frame, via]) > FRAMES_BUFFERED_MAX) peer.close();
      } else if (frame.type === 'removal') {
        const verified = this.#deps.suspensions.add(frame.envelope);
        if (verified === undefined) return;
        waiting = [];
        verified.then(resume, () => resume(false));
      } else handlers.onFrame(frame, via);
    };
    const onClosed = () => {
      this.#peers.delete(peer);
      handlers.onClosed();
    };
    return { ...handlers, onFrame, onClosed };
  }

  #sendNewRemovals(peer: Peer, { poolSeq, told }: PeerKnowledge): void {
    this.#removals ??= this.#findRemovals();
    for (const { id, envelope, poolSeq: seq = Infinity } of this.#removals) {
      if (seq <= poolSeq || told.has(id)) continue;
      told.add(id);
      peer.send({ type: 'removal', envelope });
    }
  }

  /** Removals of devices come first, because a removed device may have signed one of the other removals. */
  #findRemovals(): readonly RemovalEntry[] {
    const { chains, pool, suspensions } = this.#deps;
    const chain = chains.pool(pool);
    if (chain === undefined) return [];
    const state = newestState(chain);
    const ofDevices = state.members.flatMap(({ user }) => this.#deviceRemovals(user));
    const ofMembers = (state.former ?? []).flatMap(({ user, endedSeq: poolSeq }) => {
      const [chainEntry, after] = [chain.entries[poolSeq], chain.states[poolSeq]];
      if (chainEntry === undefined || after === undefined || findMember(state, user)) return [];
      return [{ id: toHex(after.head), envelope: chainEntry.envelope, poolSeq }];
    });
    const shown = suspensions
      .all()
      .filter((it) => (it.pool ? equalRefs(it.pool, pool) : findMember(state, it.user)));
    const newest = ofDevices.sort((a, b) => a.time - b.time).slice(-DEVICE_REMOVALS_TOLD_MAX);
    return [...newest, ...ofMembers, ...shown];
  }

  /** Returns the chain entries that revoke those devices of a user that would not have expired yet. */
  #deviceRemovals(user: Ref): readonly (RemovalEntry & { readonly time: number })[] {
    const chain = this.#deps.chains.user(user);
    if (chain === undefined) return [];
    const unexpired = newestState(chain).devices.filter((it) => it.expiry > this.#deps.nowMs());
    return [...new Set(unexpired.flatMap(({ ended }) => ended?.seq ?? []))].flatMap((seq) => {
      const [chainEntry, after] = [chain.entries[seq], chain.states[seq]];
      return chainEntry && after ? [{ ...chainEntry, id: toHex(after.head) }] : [];
    });
  }
}
