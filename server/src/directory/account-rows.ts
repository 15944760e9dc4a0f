// What operators decide about accounts. The settings are in META's log and not in the configuration of each node, because nodes
// with different settings would let people in or not by chance.

import {
  map,
  oneOf,
  operatorFields,
  type SchemaType,
  USER_DEVICES_MAX,
  USER_POOLS_MAX,
  uint,
} from '@rockpool/protocol';
import { EARLY_POOLS_MAX } from '@rockpool/protocol/limits';
import { type Unversioned, versioned } from './rows.ts';

const v = oneOf(1);
export const DAY_MS = 24 * 3600 * 1000;

const accountSchema = map(
  { v },
  {
    /** Day of the last use, counted from 1970 (UTC). */
    usedDay: uint(),
    /** Log time of the suspension. */
    suspendedMs: uint(),
    /** Level 3: the account is deleted, and so suspended for good. */
    deleted: oneOf(1),
  },
);
export type AccountRow = Unversioned<SchemaType<typeof accountSchema>>;
export const accountRow = versioned(accountSchema);

export function isDeletedIn(row: Uint8Array | undefined): boolean {
  return row !== undefined && accountRow.decode(row).deleted === 1;
}

export const REGISTRATIONS = ['admin', 'invited', 'everybody'] as const;

export const accountSettingsFields = {
  /** Who may create an account: people with the operator's link, also those with an invite to a pool, or everybody. */
  register: oneOf(...REGISTRATIONS),
  /** Full devices that an account may have. */
  devices: uint(USER_DEVICES_MAX),
  /** Pools that an account may be in. */
  pools: uint(USER_POOLS_MAX),
};
/** `level`: that of the cluster when the row was written, from level 3 on. */
const accountSettingsSchema = map(
  { v, ...accountSettingsFields },
  { level: uint(), ...operatorFields },
);
export type StoredSettings = Omit<SchemaType<typeof accountSettingsSchema>, 'v' | 'level'>;
export type AccountSettings = Omit<StoredSettings, 'contact' | 'notice'>;
export const accountSettingsRow = versioned(accountSettingsSchema);

export const MANY_POOLS_CLUSTER_VERSION = 3;

export function poolsMaxAt(clusterVersion: number): number {
  return clusterVersion < MANY_POOLS_CLUSTER_VERSION ? EARLY_POOLS_MAX : USER_POOLS_MAX;
}

/** A row of level 2 has 64 pools also if the operator has changed only another setting, so that number rises with the level. */
export function settingsIn(row: Uint8Array | undefined, clusterVersion: number): StoredSettings {
  const pools = poolsMaxAt(clusterVersion);
  if (row === undefined) return { register: 'invited', devices: USER_DEVICES_MAX, pools };
  const { level: written, ...set } = accountSettingsRow.decode(row);
  return written === undefined && set.pools === EARLY_POOLS_MAX ? { ...set, pools } : set;
}
