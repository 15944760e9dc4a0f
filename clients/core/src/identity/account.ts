// Stores this device's account: the user, and the name of the device's keys in the platform's key store.

import {
  type Bytes,
  bytes,
  decodeCbor,
  encodeCbor,
  FULL_NAME_BYTES_MAX,
  map,
  oneOf,
  refSchema,
  type SchemaType,
  text,
  uint,
} from '@rockpool/protocol';
import type { StorePort } from '../base/ports.ts';
import { rowKeys } from '../base/store/row-keys.ts';
import type { RowWriter } from '../base/store/row-writer.ts';

export const accountSchema = map({
  v: oneOf(1),
  realm: bytes(32),
  user: refSchema,
  device: bytes(32),
  /** The device's key pairs have this name in the platform's key store. */
  keys: text(64),
  expiry: uint(),
});
export type Account = Omit<SchemaType<typeof accountSchema>, 'v'>;

const ACCOUNT_BYTES_MAX = 1024;

export function decodeAccount(row: Bytes) {
  return decodeCbor(row, accountSchema, ACCOUNT_BYTES_MAX);
}

export async function loadAccount(store: StorePort): Promise<Account | undefined> {
  const row = await store.get(rowKeys.account);
  if (row === undefined) return undefined;
  const decoded = decodeAccount(row);
  if (!decoded.ok) return undefined;
  const { v: _version, ...account } = decoded.value;
  return account;
}

export function saveAccount(writer: RowWriter, account: Account): Promise<void> {
  return writer.put(rowKeys.account, encodeCbor({ v: 1, ...account }));
}

export const profileSchema = map({ v: oneOf(1), name: text(64), hue: uint(359) });

/** A profile has the name and the colour that the person chose. */
export interface Profile {
  readonly name: string;
  readonly hue: number;
}

const deviceNameSchema = map({ v: oneOf(1), name: text(FULL_NAME_BYTES_MAX, 'required') });
const DEVICE_NAME_ROW_BYTES_MAX = FULL_NAME_BYTES_MAX + 64;

export async function loadProfile(store: StorePort): Promise<Profile | undefined> {
  const row: Bytes | undefined = await store.get(rowKeys.profile);
  if (row === undefined) return undefined;
  const decoded = decodeCbor(row, profileSchema, ACCOUNT_BYTES_MAX);
  return decoded.ok ? { name: decoded.value.name, hue: decoded.value.hue } : undefined;
}

export function saveProfile(writer: RowWriter, profile: Profile): Promise<void> {
  return writer.put(rowKeys.profile, encodeCbor({ v: 1, ...profile }));
}

/** Loads the name that the person gave this device. */
export async function loadDeviceName(store: StorePort): Promise<string | undefined> {
  const row = await store.get(rowKeys.deviceName);
  const decoded = row && decodeCbor(row, deviceNameSchema, DEVICE_NAME_ROW_BYTES_MAX);
  return decoded?.ok ? decoded.value.name : undefined;
}

export function saveDeviceName(writer: RowWriter, name: string): Promise<void> {
  return writer.put(rowKeys.deviceName, encodeCbor({ v: 1, name }));
}
