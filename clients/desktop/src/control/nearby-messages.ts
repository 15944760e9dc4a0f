// The requests of `rockpool nearby`. Challenges and proofs are hex; see nearby/greeting.ts.

export type NearbyRequest =
  /** Returns a NearbyState. With `directory`, the agent first begins to receive from the person's devices; with null, it ends that. */
  | { readonly op: 'nearby'; readonly directory?: string | null }
  | { readonly op: 'nearbyProve'; readonly challenge: string }
  | { readonly op: 'nearbyCheck'; readonly challenge: string; readonly proof: string };

export interface NearbyState {
  /** Of this device. */
  readonly name: string;
  /** Both are set while the agent receives. */
  readonly directory?: string;
  readonly port?: number;
}
