// What the writer and the test of rare.json.br agree on. Kept data contains these values, so never change one.

import { globSync, readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import type { ClientView, Platform } from '@rockpool/client-core';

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

export const OLD_FILES = 130;

export interface RareForms {
  /** Ben's device, and Ada's at several moments. */
  readonly devices: Record<'ben' | 'renewing' | 'renewed' | 'replacing' | 'last', KeptDevice> & {
    /** Ben's device with a preview, a forwarded file, a call, a pinned and an archived pool. b3f8dd52 had none of these. */
    everyday?: KeptDevice;
    /** Not in 819604aa. Ben's device after it has extended its sign-in. */
    extended?: KeptDevice;
    /** Not in 819604aa. A silenced member of another cluster, whose pool has its name from a setting. */
    silenced?: KeptDevice;
    /** Not in 819604aa. It has a series of three dates, of which the second is answered and the third cancelled. */
    series?: KeptDevice;
    /** Not in 819604aa. Its pool has `OLD_FILES` settled offers. */
    oldFiles?: KeptDevice;
    /** Not in 819604aa. Its "My devices" has a text that notifies, and a copy. */
    commanded?: KeptDevice;
  };
  /** The devices of a second cluster, since 08f46f77. */
  readonly later?: Record<
    'invited' | 'fresh' | 'talked' | 'ruled' | 'suspended' | 'catchingUp' | 'behind' | 'mailing',
    KeptDevice
  > & {
    /** Not in 08f46f77. */
    removing?: KeptDevice;
    /** Not in 08f46f77. It keeps three files of another device, with space for one. */
    keeping?: KeptDevice;
    /** Not in 08f46f77. */
    erasing?: KeptDevice;
    /** Not in 08f46f77. It has joined while the mailbox was down. */
    welcomed?: KeptDevice;
    /** Not in 08f46f77. */
    restorable?: KeptDevice;
    /** Not in 08f46f77. It has added a file to a shared folder, and has the rows of a computer that owes a batch. */
    guest?: KeptDevice;
    backedUp?: KeptDevice;
    /** Not in 08f46f77. Its page has ended before it offered a file. */
    sending?: KeptDevice;
    /** Not in 08f46f77. The same device with summaries of its pools. */
    sleeping?: KeptDevice;
    /** Not in 08f46f77. It has talked for 30 seconds. */
    called?: KeptDevice;
    /** Not in 9630f90a. It has stopped between the two chain entries of an account with only a paper key. */
    unfinished?: KeptDevice;
    /** Not in 819604aa. It stores a removed device's other branch, the withdrawal of a restored one, and an erased shape. */
    forked?: KeptDevice;
    /** Not in 819604aa. It shares the secrets of its welcome, and knows that another member's account is deleted. */
    newcomer?: KeptDevice;
  };
  /** The rows of a directory after a grace period, as `MemoryCluster` dumps them. Since 08f46f77. */
  readonly directory?: { readonly timeMs: number; readonly rows: readonly string[] };
  /** The rows of a mailbox with standbys that has erased ERASED_OBJECT in term 7, by their keys in hex. Not in 9630f90a. */
  readonly standby?: { readonly timeMs: number; readonly rows: HexByName };
  /** The row that only backups and restored clusters have, with the keys RESTORED_PUSH_KEYS. Not in 9630f90a. */
  readonly restoredRows?: HexByName;
  readonly files: HexByName;
  readonly keyring: HexByName;
  readonly localStorage: Record<string, string>;
  /** What the file system said about the original: size, mtimeNs, ctimeNs. */
  readonly originalStats: readonly string[];
}

export const RARE_FILE = 'rare.json.br';
export const SEND_ID = 'send-id';
export const ORIGINAL = Buffer.from('read in place');
/** A little more than one block. */
export const DOWNLOAD = Buffer.from('limpet '.repeat(40_000));
export const PREVIEW = { width: 4, height: 3, image: Uint8Array.of(7) };
export const ALBUM = { id: '0123456789abcdef', index: 0, count: 2 };
export const QUIET_HOURS = { from: 1320, to: 420 };
export const CALL_DEVICES = { microphone: 'headset', camera: 'front', speaker: 'desk' };
export const NODES = [{ name: 'a', httpPort: 81, peerPort: 82, metricsPort: 83, stunPort: 84 }];
export const ERASED_OBJECT = `v1/${'ab'.repeat(32)}/state/1`;
/** In samples after 819604aa. */
export const DROPPED = {
  pool: 'ab'.repeat(32),
  account: 'cd'.repeat(32),
  kind: 'records',
  name: '01',
  from: 3,
  to: 5,
  order: 2 ** 35,
} as const;
export const PHONE_ADDRESS = '192.0.2.1';

export const LONG_NAME = `Ann ${'of the long name '.repeat(6)}`.trim();
export const IGNORED = {
  kind: 'file',
  size: 1,
  data: 'ab',
  isExecutable: false,
  modifiedMs: 0,
} as const;

/** The sample of each release that has one, and that of the forms which were added since. */
export function rareSamples(): (readonly [name: string, RareForms])[] {
  const cwd = join(import.meta.dirname, '..', '..');
  return globSync([`released/*/${RARE_FILE}`, `unreleased/${RARE_FILE}`], { cwd }).map((path) => [
    basename(dirname(path)),
    JSON.parse(brotliDecompressSync(readFileSync(join(cwd, path))).toString()),
  ]);
}

/** As much of a view as the agent needs to notice a lost original. */
export const VIEW_WITH_LOSS = {
  pools: [{ id: 'pool', files: [{ id: 'entry', transfer: { isOriginalLost: true } }] }],
} as unknown as ClientView;

export function fakeLocalStorage(values: Record<string, string>): void {
  const value = {
    getItem: (key: string) => values[key] ?? null,
    setItem: (key: string, text: string) => Object.assign(values, { [key]: text }),
    removeItem: (key: string) => Reflect.deleteProperty(values, key),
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

export const RESTORED_PUSH_KEYS = {
  vapid: new Uint8Array(32).fill(1),
  seal: new Uint8Array(32).fill(2),
};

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

export const FOLDER = { name: 'Charts', nonce: new Uint8Array(16) };
/** The files of a batch. A computer lacks the first one, and holds the others, which are equal. */
export const INDEXED_FILES = ['in/.gitignore', 'in/one', 'two'].map((path) => {
  const content = { kind: 'file', size: 1, data: '07'.repeat(32), isExecutable: false } as const;
  return { ...content, path, modifiedMs: 1, vector: [[1, 1]] as const };
});
export const REPORTED_FOLDER = { ...FOLDER, name: 'Reported' };
/** The settings of a folder that keeps the rules of a `.gitignore` file which another device has loosened. */
export const GUARDED_FOLDER = {
  ...{ id: 'guarded', pool: 'pool', root: '/srv/project', writer: 1, wanted: [''], binBytes: 0 },
  ...{ isReadOnly: false, isEmptied: false },
  definition: { ...FOLDER, gitignore: 1 },
  heldRules: [[['', ['.env']]]],
};
