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
import { advanceMarker, isRestoredCopy } from './adapters/store-marker.ts';
import { tlsPort } from './adapters/tls-port.ts';
import type { AgentError } from './agent-errors.ts';
import { openDataDirectory } from './data-directory.ts';

export interface DesktopPlatformOptions extends MasterKeySources {
  readonly dataDirectory: string;
  /** This is the cluster's public origin, such as `https://rockpool.example`. */
  readonly origin: string;
  /** Called once if a write to the store fails. The agent must then stop. */
  readonly onStoreFailed: (error: AgentError) => void;
  /** This is the fragment of the invite link that the agent was started with. The default is empty. */
  readonly arrivalFragment?: string;
  /** Other agents open TLS connections to this TCP port. The default is any free port. */
  readonly directPort?: number | 'off' | undefined;
  /** The engine and the agent report failures to this log. Without a log, the reports are dropped. */
  readonly log?: LogPort;
}

export interface DesktopPlatform {
  readonly platform: Platform;
  /** Closes all connections, finishes running writes and releases the directory. */
  close(): Promise<void>;
}

/** On a failure, closes everything that was opened so far, and rejects with AgentError. */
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
    // Every key is decrypted here, so that a damaged key fails the start and not a later signature.
    for (const [name] of await keyRows.list('')) await keys.get(name);
    if (isRestoredCopy(directory.store)) await prepareRestoredStore(store.rows(ROW_KIND.engine));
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
