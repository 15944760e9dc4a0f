// Defines what the signalling hub needs from an authenticated socket.

import type { Bytes, Ref } from '@rockpool/protocol';

export interface HubSocket {
  readonly user: Ref;
  readonly device: Bytes;
  /** Sends an encoded server frame to the client. */
  push(frame: Bytes): void;
  end(code: 'AUTH_DEVICE_UNKNOWN' | 'AUTH_SUSPENDED' | 'CLUSTER_DRAINING'): void;
}
