// What a client asks a node, and what it gets back.

import type { ClientFrame, Refusal, ServerFrame } from '@rockpool/protocol';

type WithoutNumber<T> = T extends { readonly re: number } ? Omit<T, 're'> : never;
/** A client frame without its request number. */
export type NodeRequest = WithoutNumber<ClientFrame>;
export interface Refused extends Refusal {
  /** When to retry, if the node said so. */
  readonly retryAfterMs?: number;
}
export type NodeResponse = { readonly ok: true; readonly value: ServerFrame } | Refused;

/** Sends a request to any node. */
export type Ask = (request: NodeRequest) => Promise<NodeResponse | 'offline'>;
