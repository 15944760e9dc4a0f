// Defines the rows that store operators' decisions about accounts. The settings are in META's log and not in the
// configuration of each node, because with different settings, admission would depend on which node a person happens to
// reach.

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
    /** The day of the last use, counted from 1970 (UTC). */
    usedDay: uint(),
    /** The log time at which the account was suspended. */
    suspendedMs: uint(),
    /** A deleted account is suspended for good. The field needs cluster version 3. */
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
  /**
   * Says who may create an account: people with the operator's link (`admin`), also people with an invite to a pool
   * (`invited`), or everybody.
   */
  register: oneOf(...REGISTRATIONS),
  /** An account may have this many full devices. */
  devices: uint(USER_DEVICES_MAX),
  /** An account may be in this many pools. */
  pools: uint(USER_POOLS_MAX),
};
/** `level` is the cluster version at which the row was written. Rows from before version 3 lack the field. */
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

/**
 * Decodes the settings, or returns the defaults. Cluster version 2 stored its default limit of 64 pools whenever any
 * setting was changed. In such a row, 64 is therefore read as the default of the current cluster version.
 */
export function settingsIn(row: Uint8Array | undefined, clusterVersion: number): StoredSettings {
  const pools = poolsMaxAt(clusterVersion);
  if (row === undefined) return { register: 'invited', devices: USER_DEVICES_MAX, pools };
  const { level: written, ...set } = accountSettingsRow.decode(row);
  return written === undefined && set.pools === EARLY_POOLS_MAX ? { ...set, pools } : set;
}
