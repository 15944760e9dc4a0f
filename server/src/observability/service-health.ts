// Describes the state of a service that clients use, as operators see it.

import { decodeKnownFields, encodeCbor, map, oneOf, uint } from '@rockpool/protocol';

/** This header's value differs for each running mailbox, so that `rockpool doctor` notices two mailboxes under one host name. */
export const INSTANCE_HEADER = 'rockpool-mailbox';
/**
 * A mailbox sends this header while its S3 bucket keeps old versions of deleted objects. Only operators need to know,
 * so the fact is not in the body that devices read.
 */
export const VERSIONS_HEADER = 'rockpool-bucket-versions';

/** A mailbox without standbys sends no heartbeats, so it reports its health in this header, formatted like a URL's query. */
export const ERROR_HEADER = 'rockpool-mailbox-trouble';

export const mailboxHealthFields = {
  /**
   * `full` and `cannotWrite` are about the disk, and `noFiles` means that it has no space for files. `noStore` means
   * that the store of backups fails, and `quota` that their quota is nearly used up.
   */
  trouble: oneOf('full', 'cannotWrite', 'noFiles', 'noStore', 'quota'),
  /** Counts the items and objects that the mailbox has lost and not got back. */
  damaged: uint(),
};

export interface MailboxHealth {
  /** Is set for a mailbox that is running but cannot do all of its job. */
  readonly trouble?: 'full' | 'cannotWrite' | 'noFiles' | 'noStore' | 'quota';
  /** Counts the mailbox's damaged items that are not repaired yet. */
  readonly damaged?: number;
}

/** Returns undefined if the header is missing or cannot be parsed. */
export function readHealthHeader(header: unknown): MailboxHealth | undefined {
  const { trouble: error, damaged } = Object.fromEntries(new URLSearchParams(String(header ?? '')));
  const given = {
    ...(error && { trouble: error }),
    ...(Number(damaged) > 0 && { damaged: Number(damaged) }),
  };
  const read = decodeKnownFields(encodeCbor(given), map({}, mailboxHealthFields), Infinity);
  return read.ok ? read.value : undefined;
}

export interface ServiceHealth extends MailboxHealth {
  readonly kind: 'front-door' | 'certificate' | 'stun' | 'relay' | 'mailbox' | 'standby';
  /** This is the URL that clients are given. For a mailbox with standbys, it is the peer address. */
  readonly url: string;
  /**
   * `unknown` means that the service has never answered this node, which may simply have no route to it. A certificate
   * is `down` once its renewal is overdue.
   */
  readonly state: 'up' | 'down' | 'unknown';
  /** This is a certificate's expiry time. The field is missing if the certificate is for another name. */
  readonly endMs?: number;
  /** Lists the addresses that no longer answer, if the service's host name has several addresses and only some are silent. */
  readonly silent?: readonly string[];
  /**
   * For a running standby, `cutOff` means that it cannot reach the active mailbox, and `behind` that it fails to copy.
   * `vacant` means that standbys are running but none has been chosen as active yet.
   */
  readonly fault?: 'cutOff' | 'behind' | 'vacant';
  /** Says how much a running standby has copied. The value is 100 while the standby is in sync. */
  readonly copiedPercent?: number;
  /** Is set if the mailbox has mail or backups that no other running mailbox has, although the cluster has several machines. */
  readonly isOnlyCopy?: true;
}
