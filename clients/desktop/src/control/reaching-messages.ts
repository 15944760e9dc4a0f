// What the agent answers about paths, relaying and reports. The library publishes these types, so they name none of the engine.

export interface MemberDevice {
  readonly deviceId: string;
  readonly kind: 'browser' | 'desktop' | 'phone' | 'anchor';
  /** Omitted while it is not known. */
  readonly name?: string;
  readonly person: { readonly userId: string; readonly name: string };
  /** It belongs to this person. */
  readonly isMine: boolean;
}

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
  readonly kind: 'twoRecords' | 'forged';
  /** The person whose device has broken the rules. */
  readonly from: { readonly id: string; readonly name: string };
  readonly device: string;
  readonly deviceName?: string;
  readonly isMine: boolean;
  /** This person may remove them from the pool. */
  readonly isRemovable: boolean;
}

export interface RelayingSummary {
  readonly bytesPerDay: number;
  /** Since the day began, in UTC. */
  readonly usedBytes: number;
  readonly resetMs: number;
  readonly pause?: 'off' | 'usedUp' | 'metered' | 'battery';
  readonly pairs: readonly {
    readonly pool: { readonly id: string; readonly name: string };
    readonly devices: readonly MemberDevice[];
  }[];
}
