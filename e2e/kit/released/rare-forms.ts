// What the writer and the test of rare.json.br agree on. Kept data contains these values, so never change one.
import { registerHooks } from 'node:module';
import type { Platform } from '@rockpool/client-core';

/** Bytes in hex, by name. */
export type HexByName = Record<string, string>;

type Links = readonly { readonly envelope: string; readonly time: number }[];

export interface KeptDevice {
  /** The fake cluster at that moment. */
  readonly cluster: { realm: string; id: string; nowMs: number; users: Links; pools: Links };
  readonly kind: Platform['deviceKind'];
  readonly rows: HexByName;
  readonly blobs: HexByName;
  readonly keys: Record<string, JsonWebKey>;
  /** The names of the blobs that are ORIGINAL, read in place. */
  readonly linked: readonly string[];
}

export interface RareForms {
  /** Ben's device, and Ada's at several moments. */
  readonly devices: Record<'ben' | 'renewing' | 'renewed' | 'replacing' | 'last', KeptDevice> & {
    /** Ben's device with a preview, a forwarded file, a call, a pinned and an archived pool. b3f8dd52 had none of these. */
    everyday?: KeptDevice;
  };
  readonly files: HexByName;
  readonly keyring: HexByName;
  readonly localStorage: Record<string, string>;
  /** What the file system said about the original: size, mtimeNs, ctimeNs. */
  readonly originalStats: readonly string[];
}

export const RARE_FILE = 'rare.json.br';
export const ORIGINAL = Buffer.from('read in place');
/** A little more than one block. */
export const DOWNLOAD = Buffer.from('limpet '.repeat(40_000));
export const PREVIEW = { width: 4, height: 3, image: Uint8Array.of(7) };
export const ALBUM = { id: '0123456789abcdef', index: 0, count: 2 };
export const QUIET_HOURS = { from: 1320, to: 420 };
export const CALL_DEVICES = { microphone: 'headset', camera: 'front', speaker: 'desk' };
export const NODES = [{ name: 'a', httpPort: 81, peerPort: 82, metricsPort: 83, stunPort: 84 }];
export const PHONE_ADDRESS = '192.0.2.1';

export function fakeLocalStorage(values: Record<string, string>): void {
  const value = {
    getItem: (key: string) => values[key] ?? null,
    setItem: (key: string, text: string) => Object.assign(values, { [key]: text }),
  };
  Object.defineProperty(globalThis, 'localStorage', { value, configurable: true });
}

/** Afterwards `nearby on` neither listens nor announces itself in the local network. */
export function fakeNearbyNetwork(): void {
  const source = `export const startReceiver = () => ({ port: 1, close() {} }), advertise = () => () => {};`;
  registerHooks({
    load: (url, context, next) =>
      /\/nearby\/(receiver|discovery)\.ts$/.test(url)
        ? { format: 'module', source, shortCircuit: true }
        : next(url, context),
  });
}

/** Has its settings in `directory`, and runs no program. */
export const fakeMachine = (directory: string) => ({
  runsSystemd: true,
  isRoot: true,
  systemSettings: directory,
  userSettings: directory,
  node: '/usr/bin/node',
  command: '/usr/bin/rockpool',
  systemctl: () => undefined,
});
