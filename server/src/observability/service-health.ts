// The state of a service that clients use, as operators see it.

/** Differs for each running mailbox, so that `rockpool doctor` notices two under one host name. */
export const INSTANCE_HEADER = 'rockpool-mailbox';
/** A mailbox sends it while its bucket keeps versions. Only operators need that, so it is not in the devices' answer. */
export const VERSIONS_HEADER = 'rockpool-bucket-versions';

export interface ServiceHealth {
  readonly kind: 'front-door' | 'certificate' | 'stun' | 'relay' | 'mailbox' | 'standby';
  /** As clients are told. Of a mailbox with standbys, its peer address. */
  readonly url: string;
  /** unknown: it has never answered this node, which may just have no way there. A certificate is down once it is overdue. */
  readonly state: 'up' | 'down' | 'unknown';
  /** The end of a certificate; missing if it is for another name. */
  readonly endMs?: number;
  /** If its name has several addresses, and only some of them have fallen silent: those. */
  readonly silent?: readonly string[];
  /** Of a standby that runs: it does not reach the active mailbox, or fails to copy. */
  readonly fault?: 'cutOff' | 'behind';
  /** Of a standby that runs: how much it has copied; 100 while it is in step. */
  readonly copiedPercent?: number;
  /** It has mail or backups that no running mailbox has, although the cluster has several machines. */
  readonly isOnlyCopy?: true;
}
