// What the agent answers about paths, relaying and reports.

import type { MemberDevice, Relaying, Report } from '@rockpool/client-core';

/** To a device with which this one is or should be connected. */
export interface Connection {
  readonly device: MemberDevice;
  readonly path: 'direct' | 'relayed' | 'connecting' | 'unreachable';
  /** The member's device that relays. A `relayed` path without it leads through a TURN server. */
  readonly through?: MemberDevice;
  readonly roundTripMs?: number;
}

export interface ReportSummary {
  readonly id: string;
  readonly kind: Report['kind'];
  /** The person whose device has broken the rules. */
  readonly from: { readonly id: string; readonly name: string };
  readonly device: string;
  readonly deviceName?: string;
  readonly isMine: boolean;
  /** This person may remove them from the pool. */
  readonly isRemovable: boolean;
}

export interface RelayingSummary extends Omit<Relaying, 'pairs'> {
  readonly pairs: readonly {
    readonly pool: { readonly id: string; readonly name: string };
    readonly devices: readonly MemberDevice[];
  }[];
}
