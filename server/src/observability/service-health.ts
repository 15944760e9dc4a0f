// The state of a service that clients use, as operators see it.

import { decodeKnownFields, encodeCbor, map, oneOf, uint } from '@rockpool/protocol';

/** Differs for each running mailbox, so that `rockpool doctor` notices two under one host name. */
export const INSTANCE_HEADER = 'rockpool-mailbox';
/** A mailbox sends it while its bucket keeps versions. Only operators need that, so it is not in the devices' answer. */
export const VERSIONS_HEADER = 'rockpool-bucket-versions';

/** A mailbox without standbys sends no heartbeats, so it tells its health in this header, written like a URL's query. */
export const ERROR_HEADER = 'rockpool-mailbox-trouble';

export const mailboxHealthFields = {
  /** Its disk takes nothing, fails, or takes no files; the store of backups fails; their quota is nearly used. */
  trouble: oneOf('full', 'cannotWrite', 'noFiles', 'noStore', 'quota'),
  /** Items and objects that it has lost, and has not got back. */
  damaged: uint(),
};

export interface MailboxHealth {
  /** Of a mailbox that runs, and cannot do all of its job. */
  readonly trouble?: 'full' | 'cannotWrite' | 'noFiles' | 'noStore' | 'quota';
  /** How many damaged items of a mailbox no copy has replaced. */
  readonly damaged?: number;
}

/** Undefined if the header is missing or cannot be read. */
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
  /** As clients are told. Of a mailbox with standbys, its peer address. */
  readonly url: string;
  /** unknown: it has never answered this node, which may just have no way there. A certificate is down once it is overdue. */
  readonly state: 'up' | 'down' | 'unknown';
  /** The end of a certificate; missing if it is for another name. */
  readonly endMs?: number;
  /** If its name has several addresses, and only some of them have fallen silent: those. */
  readonly silent?: readonly string[];
  /** Of a standby that runs: it does not reach the active mailbox, or fails to copy. `vacant`: standbys run, and none is chosen yet. */
  readonly fault?: 'cutOff' | 'behind' | 'vacant';
  /** Of a standby that runs: how much it has copied; 100 while it is in step. */
  readonly copiedPercent?: number;
  /** It has mail or backups that no running mailbox has, although the cluster has several machines. */
  readonly isOnlyCopy?: true;
}
