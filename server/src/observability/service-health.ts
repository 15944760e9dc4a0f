// The state of a service that clients use, as operators see it.

export interface ServiceHealth {
  readonly kind: 'front-door' | 'certificate' | 'stun' | 'relay';
  /** As clients are told. */
  readonly url: string;
  /** unknown: it has never answered this node, which may just have no way there. A certificate is down once it is overdue. */
  readonly state: 'up' | 'down' | 'unknown';
  /** The end of a certificate; missing if it is for another name. */
  readonly endMs?: number;
}
