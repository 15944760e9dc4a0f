// Defines the types of a client's requests to a node, and of the node's responses.

import type { ClientFrame, Refusal, ServerFrame } from '@rockpool/protocol';

type WithoutNumber<T> = T extends { readonly re: number } ? Omit<T, 're'> : never;
/** A client frame without its request number. */
export type NodeRequest = WithoutNumber<ClientFrame>;
export interface Refused extends Refusal {
  /** The delay before a retry, if the node has named a delay. */
  readonly retryAfterMs?: number;
}
export type NodeResponse = { readonly ok: true; readonly value: ServerFrame } | Refused;

/** Sends a request to any node. */
export type Ask = (request: NodeRequest) => Promise<NodeResponse | 'offline'>;
