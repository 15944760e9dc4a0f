// Implements WebRTC's perfect negotiation with signed descriptions, for one connection. Steps run one after another, so
// that no step sees a half-changed connection. Only verified descriptions are applied.

import { SerialQueue } from '@rockpool/async/serial-queue';
import {
  type Bytes,
  equalBytes,
  type SignedDescription,
  sha256Bytes,
  utf8,
} from '@rockpool/protocol';
import { SeenCandidates } from '../../base/network/seen-candidates.ts';
import type { PeerConnection } from '../../base/ports.ts';
import type { VerifiedDescription } from './signal-proof.ts';

export interface NegotiationDeps {
  /** Signs and sends a description. Its candidates are sent after it. */
  sendDescription(
    role: SignedDescription['role'],
    sdp: Bytes,
    offer: Bytes | undefined,
  ): Promise<void>;
  sendCandidate(candidate: string, mid: string): void;
  /** Called when the connection cannot continue, because the certificate has changed or the platform has refused a step. */
  onBroken(reason: 'fingerprint' | 'platform'): void;
}

const CANDIDATES_QUEUED_MAX = 64;

export class Negotiation {
  /** Hashes of the first offer and answer, which both sides sign in their hello. */
  offerHash: Bytes | undefined;
  answerHash: Bytes | undefined;
  remoteFingerprint: Bytes | undefined;
  /** The candidates of both sides are recorded to explain a failed attempt. */
  readonly localCandidates = new SeenCandidates();
  readonly remoteCandidates = new SeenCandidates();
  readonly #connection: PeerConnection;
  readonly #deps: NegotiationDeps;
  readonly #polite: boolean;
  #localOffer: Bytes | undefined;
  #isSendingDescription = false;
  #closed = false;
  readonly #queue = new SerialQueue();
  #queuedLocal: (readonly [candidate: string, mid: string])[] = [];
  #queuedRemote: (readonly [candidate: string, mid: string])[] = [];

  constructor(connection: PeerConnection, polite: boolean, deps: NegotiationDeps) {
    this.#connection = connection;
    this.#polite = polite;
    this.#deps = deps;
  }

  close(): void {
    this.#closed = true;
  }

  onNegotiationNeeded(): void {
    this.#enqueue(async () => {
      if (this.#connection.signalingState !== 'stable') return;
      await this.#sendLocalDescription(undefined);
    });
  }

  onLocalCandidate(candidate: string, mid: string): void {
    // The other side does not need the end-of-candidates marker.
    if (candidate === '') return;
    this.localCandidates.track(candidate);
    if (!this.#isSendingDescription && this.#isDescriptionSent)
      this.#deps.sendCandidate(candidate, mid);
    else if (this.#queuedLocal.length < CANDIDATES_QUEUED_MAX)
      this.#queuedLocal.push([candidate, mid]);
  }

  onRemoteCandidate(candidate: string, mid: string): void {
    this.remoteCandidates.track(candidate);
    this.#enqueue(async () => {
      if (this.remoteFingerprint === undefined) {
        if (this.#queuedRemote.length < CANDIDATES_QUEUED_MAX)
          this.#queuedRemote.push([candidate, mid]);
        return;
      }
      // Candidates of an ignored offer fail here, which is expected.
      await this.#connection.addCandidate(candidate, mid).catch(() => {});
    });
  }

  onRemoteDescription(verified: VerifiedDescription): void {
    this.#enqueue(() => this.#applyRemoteDescription(verified));
  }

  async #applyRemoteDescription({
    description,
    sdp,
    fingerprint,
  }: VerifiedDescription): Promise<void> {
    if (this.remoteFingerprint !== undefined && !equalBytes(this.remoteFingerprint, fingerprint)) {
      this.#deps.onBroken('fingerprint');
      return;
    }
    this.remoteCandidates.noteDescription(sdp);
    const hash = sha256Bytes(description.sdp);
    if (description.role === 'answer') {
      const mine = this.#localOffer;
      const fits = mine && description.offer && equalBytes(mine, description.offer);
      if (!fits || this.#connection.signalingState !== 'have-local-offer') return;
      this.remoteFingerprint = fingerprint;
      this.offerHash ??= mine;
      this.answerHash ??= hash;
      await this.#connection.setRemoteDescription('answer', sdp);
    } else {
      // When offers collide, only the polite side applies the remote offer, which rolls back its own offer.
      if (this.#connection.signalingState !== 'stable' && !this.#polite) return;
      this.remoteFingerprint = fingerprint;
      await this.#connection.setRemoteDescription('offer', sdp);
      await this.#sendLocalDescription(hash);
    }
    for (const [candidate, mid] of this.#queuedRemote.splice(0)) {
      // A candidate that the platform refuses does not affect the connection.
      await this.#connection.addCandidate(candidate, mid).catch(() => {});
    }
  }

  /** Sets the local description and sends exactly its bytes. Candidates are queued until it is sent. */
  async #sendLocalDescription(offer: Bytes | undefined): Promise<void> {
    this.#isSendingDescription = true;
    const { type, sdp } = await this.#connection.setLocalDescription();
    this.localCandidates.noteDescription(sdp);
    const bytes = utf8(sdp);
    const hash = sha256Bytes(bytes);
    if (type === 'offer') this.#localOffer = hash;
    else {
      this.offerHash ??= offer;
      this.answerHash ??= hash;
    }
    await this.#deps.sendDescription(type, bytes, type === 'answer' ? offer : undefined);
    this.#isSendingDescription = false;
    this.#isDescriptionSent = true;
    for (const [candidate, mid] of this.#queuedLocal.splice(0)) {
      this.#deps.sendCandidate(candidate, mid);
    }
  }

  #isDescriptionSent = false;

  #enqueue(step: () => Promise<void>): void {
    this.#queue.push(async () => {
      if (this.#closed) return;
      try {
        await step();
      } catch {
        if (!this.#closed) this.#deps.onBroken('platform');
      }
    });
  }
}
