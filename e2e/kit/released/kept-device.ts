// Runs devices with the code of the checkout that the command line names, and keeps what they store.

import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import { mock } from 'node:test';
import { pathToFileURL } from 'node:url';
import type * as Testing from '@rockpool/client-core/testing';
import { toHex } from '@rockpool/protocol';
import type * as rare from './rare-forms.ts';

const [checkout = '', directory] = process.argv.slice(2).map((path) => resolve(path));
assert.ok(directory, 'Usage: write-rare-main.ts CHECKOUT DIRECTORY');
export const to = directory;
export const load = (path: string) => import(pathToFileURL(join(checkout, `${path}.ts`)).href);
const { reopen, stopAll }: typeof Testing = await load('clients/core/testing/index');
// The engine makes keys that cannot be exported.
const generate = crypto.subtle.generateKey.bind(crypto.subtle);
mock.method(crypto.subtle, 'generateKey', (kind: EcKeyGenParams, _: boolean, uses: KeyUsage[]) =>
  generate(kind, true, uses),
);

function keptCluster({ time, cluster }: Testing.TestWorld): rare.KeptDevice['cluster'] {
  const [users = [], pools = []] = [cluster.users, cluster.pools].map((chains) =>
    [...chains.values()]
      .flatMap(({ links: chainEntries }) => chainEntries)
      .map((chainEntry) => ({ ...chainEntry, envelope: toHex(chainEntry.envelope) })),
  );
  return { realm: toHex(cluster.realm), id: toHex(cluster.id), nowMs: time.nowMs(), users, pools };
}

/** A device whose `keep` returns all that it stores. */
export function keptDevice(device: Testing.TestDevice) {
  const [puts, links] = [mock.method(device.keys, 'put'), mock.method(device.blobs, 'link')];
  const keep = async () => {
    const linked = links.mock.calls.map((call) => call.arguments[0]);
    const kept: rare.KeptDevice = {
      cluster: keptCluster(device.world),
      kind: device.kind,
      rows: {},
      blobs: {},
      keys: {},
      linked,
    };
    for (const [key, row] of device.store.rows) kept.rows[key] = toHex(row);
    for (const name of await device.blobs.names()) {
      if (!linked.includes(name))
        kept.blobs[name] = toHex(await device.blobs.read(name, 0, Infinity));
    }
    for (const [name] of puts.mock.calls.map((call) => call.arguments)) {
      const pair = await device.keys.get(name);
      if (pair) kept.keys[name] = await crypto.subtle.exportKey('jwk', pair.privateKey);
    }
    return kept;
  };
  return Object.assign(device, { keep });
}

/** Runs these devices, and only these, for `use` and a minute before and after it. */
export async function session(
  online: readonly Testing.TestDevice[],
  use: (first: Testing.TestClient, last: Testing.TestClient) => Promise<unknown> = async () => {},
) {
  const clients = [];
  for (const device of online) clients.push(await reopen(device));
  const [first, last] = [clients[0], clients.at(-1)];
  assert.ok(first && last);
  const { time } = first.world;
  await time.pass(60_000);
  await use(first, last);
  await time.pass(60_000);
  await stopAll(...clients);
}
