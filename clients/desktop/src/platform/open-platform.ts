// Opens everything that the engine needs from a desktop computer, with one data directory.

import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import type { LogPort } from '@rockpool/client-core';
import { createDeviceKeys, type Platform, prepareRestoredStore } from '@rockpool/client-core';
import { fileBlobs } from './adapters/blobs.ts';
import { systemClock, systemRandom } from './adapters/clock.ts';
import { nodeCrypto, subtle } from './adapters/crypto.ts';
import { nodeHttp } from './adapters/http.ts';
import { encryptedKeyStore } from './adapters/key-store.ts';
import { type MasterKeySources, openMasterKey } from './adapters/master-key.ts';
import { nodeNetwork } from './adapters/network.ts';
import { noPasskeys } from './adapters/passkeys.ts';
import { nativePeers } from './adapters/peer-connections.ts';
import { nodeSockets } from './adapters/sockets.ts';
import { openDeviceStore, ROW_KIND } from './adapters/store.ts';
import { advanceMarker, isCopiedBack } from './adapters/store-marker.ts';
import { tlsPort } from './adapters/tls-port.ts';
import type { AgentError } from './agent-errors.ts';
import { openDataDirectory } from './data-directory.ts';

export interface DesktopPlatformOptions extends MasterKeySources {
  readonly dataDirectory: string;
  /** The cluster's public origin, as in `https://rockpool.example`. */
  readonly origin: string;
  /** Called once if a write to the store fails. The agent must stop then. */
  readonly onStoreFailed: (error: AgentError) => void;
  /** The fragment of an invite link that the agent was started with; empty by default. */
  readonly arrivalFragment?: string;
  /** The TCP port for TLS connections with other agents. Default: any free one. */
  readonly directPort?: number | 'off' | undefined;
  /** Where the engine and the agent report failures. Without it, they are dropped. */
  readonly log?: LogPort;
}

export interface DesktopPlatform {
  readonly platform: Platform;
  /** Closes all connections, finishes running writes and releases the directory. */
  close(): Promise<void>;
}

/** Rejects with AgentError, and closes what it has opened. */
export async function openDesktopPlatform(
  options: DesktopPlatformOptions,
): Promise<DesktopPlatform> {
  const sockets = nodeSockets(options.origin);
  const directory = await openDataDirectory(options.dataDirectory);
  const store = await openDeviceStore(directory, options.onStoreFailed);
  try {
    const keyRows = store.rows(ROW_KIND.deviceKey);
    const masterKey = await openMasterKey(directory.masterKeyFile, options);
    const keys = encryptedKeyStore(keyRows, masterKey);
    // Decrypt every key now: a damaged key should fail the start, not a later signature.
    for (const [name] of await keyRows.list('')) await keys.get(name);
    if (isCopiedBack(directory.store)) await prepareRestoredStore(store.rows(ROW_KIND.engine));
    advanceMarker(directory.store);
    const blobs = fileBlobs(directory.blobs);
    const peers = nativePeers();
    const port = options.directPort ?? 0;
    let arrivalFragment = options.arrivalFragment ?? '';
    return {
      platform: {
        clock: systemClock,
        random: systemRandom,
        sockets,
        http: nodeHttp(options.origin),
        peers,
        ...(port === 'off' ? {} : { direct: tlsPort({ port }) }),
        network: nodeNetwork(systemClock),
        store: store.rows(ROW_KIND.engine),
        blobs,
        keys: createDeviceKeys(subtle, keys, { exportable: true }),
        crypto: nodeCrypto(),
        passkeys: noPasskeys,
        ...(options.log && { log: options.log }),
        deviceKind: 'desktop',
        deviceName: hostname() || 'Computer',
        get arrivalFragment() {
          return arrivalFragment;
        },
        clearArrival() {
          arrivalFragment = '';
        },
      },
      async close() {
        peers.close();
        await blobs.close();
        try {
          if (existsSync(directory.store)) advanceMarker(directory.store);
        } finally {
          await store.close();
        }
      },
    };
  } catch (error) {
    await store.close();
    throw error;
  }
}
