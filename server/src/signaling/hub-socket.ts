import type { Bytes, Ref } from '@rockpool/protocol';

/** The part of an authenticated socket that the hub uses. */
export interface HubSocket {
  readonly user: Ref;
  readonly device: Bytes;
  /** An encoded server frame. */
  push(frame: Bytes): void;
  end(code: 'AUTH_DEVICE_UNKNOWN' | 'AUTH_SUSPENDED' | 'CLUSTER_DRAINING'): void;
}
