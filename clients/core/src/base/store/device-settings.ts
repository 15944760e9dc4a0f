// Loads and saves the settings that apply to this device only.

import { decodeCbor, encodeCbor, map, oneOf } from '@rockpool/protocol';
import type { StorePort } from '../ports.ts';
import { rowKeys } from './row-keys.ts';
import type { RowWriter } from './row-writer.ts';

const settingsSchema = map({ v: oneOf(1), hidesAddress: oneOf(0, 1) });
const SETTINGS_BYTES_MAX = 256;

export interface DeviceSettings {
  /** Says whether this device hides its network address from other devices. */
  readonly hidesAddress: boolean;
}

/** A corrupt row counts as `hidesAddress: true`, so that corruption never reveals the device's network address. */
export async function loadDeviceSettings(store: StorePort): Promise<DeviceSettings> {
  const row = await store.get(rowKeys.settings);
  if (row === undefined) return { hidesAddress: false };
  const decoded = decodeCbor(row, settingsSchema, SETTINGS_BYTES_MAX);
  return { hidesAddress: !decoded.ok || decoded.value.hidesAddress === 1 };
}

export function saveDeviceSettings(writer: RowWriter, settings: DeviceSettings): Promise<void> {
  const row = { v: 1 as const, hidesAddress: settings.hidesAddress ? (1 as const) : (0 as const) };
  return writer.put(rowKeys.settings, encodeCbor(row));
}
