// People with restorable accounts and sleeping pools, who are never online together.

import {
  DEVICE_EXTENSION_MAX_MS,
  encodeCbor,
  encodeEnvelope,
  signInput,
  toHex,
} from '@rockpool/protocol';
import { loadAccount } from '../../src/identity/account.ts';
import { loadRetiredKeys } from '../../src/identity/retired-keys.ts';
import { visit } from '../apart.ts';
import { FakeAuthenticator } from '../fake-passkeys.ts';
import { type Steps, type TestClient, type TestDevice, TestWorld } from '../test-client.ts';
import { Encrypted } from './encrypted.ts';

export class Club {
  readonly world = new TestWorld();
  readonly mailbox = this.world.cluster.mailbox;
  readonly encrypted = new Encrypted(this.world);
  poolId = '';
  /** The paper keys of those who have joined without a passkey, by name. */
  readonly firstPapers = new Map<string, string>();

  device(authenticator = new FakeAuthenticator()): TestDevice {
    return Object.assign(this.encrypted.watch(this.world.device(authenticator)), {
      poolsSleep: true,
    });
  }

  /** The first of these people owns the pool. Whoever can make no passkey joins with a paper key. */
  async found(
    people: Readonly<Record<string, TestDevice>>,
    { hasBackup = this.world.hasDefaults, isRestorable = true } = {},
  ): Promise<void> {
    this.mailbox.state = 'up';
    let fragment = this.world.adminFragment;
    for (const [name, place] of Object.entries(people)) {
      const arrive = async (client: TestClient) => {
        const { rockpool } = client;
        if (place.authenticator.failure === 'unavailable') {
          const paper = await client.succeeds(rockpool.createPaperKey());
          this.firstPapers.set(name, paper);
          await client.succeeds(rockpool.createPaperAccount(paper, name, isRestorable));
        } else await client.succeeds(rockpool.createAccount(name, isRestorable));
        if (this.poolId !== '') return;
        this.poolId = (await client.succeeds(rockpool.createPool('Harbour'))).poolId;
        await client.succeeds(rockpool[hasBackup ? 'setBackup' : 'setMailbox'](this.poolId, true));
        fragment = await client.inviteFragment(this.poolId, Object.keys(people).length - 1);
      };
      await visit(place, arrive, fragment);
    }
    for (const place of [...Object.values(people), ...Object.values(people)])
      await this.visit(place);
  }

  /** Signs in if the device asks for that, and opens the pool without reading it. */
  visit<T = undefined>(place: TestDevice, steps?: Steps<T>, paperKey?: string): Promise<T> {
    return visit(place, async (client) => {
      await client.signInIfAsked(paperKey);
      client.rockpool.setActivePool(this.poolId, [], [this.poolId]);
      await this.world.time.pass(3_000);
      return (await steps?.(client)) as T;
    });
  }
}

/** Offers the servers the longest extension for all keys on these devices. Resolves with how many they accept. */
export async function extendAll(places: readonly TestDevice[]): Promise<number> {
  let accepted = 0;
  for (const place of places) {
    const { cluster, time } = place.world;
    const [account, platform] = [await loadAccount(place.store), place.platform()];
    if (account === undefined) continue;
    const { user } = account;
    for (const keyHolder of [account, await loadRetiredKeys(place.store)]) {
      const state = cluster.userState(user);
      if (keyHolder === undefined || state === undefined) continue;
      const { device, keys } = keyHolder;
      const position = { v: 1, user, seq: state.seq + 1, prev: state.head, time: time.nowMs() };
      const expiry = time.nowMs() + DEVICE_EXTENSION_MAX_MS;
      const link = encodeCbor({ ...position, kind: 'device.extend', device, expiry });
      const sig = await time.settled(platform.keys.sign(keys, signInput('stmt', link)));
      const sigs = [{ by: 'device' as const, device, sig }];
      if (cluster.appendUser(encodeEnvelope({ v: 1, link, sigs })).ok) accepted++;
    }
  }
  return accepted;
}

export async function addPaperKey(client: TestClient, former?: string): Promise<string> {
  const text = await client.succeeds(client.rockpool.createPaperKey());
  await client.succeeds(client.rockpool.addPaperKey(text, former));
  return text;
}

/** Replaces the only passkey by one that opens the saved things too. Resolves with what the old one's PRF has given. */
export async function replacePasskey(client: TestClient, authenticator: FakeAuthenticator) {
  const { rockpool } = client;
  const [old] = authenticator.passkeys;
  const secrets = authenticator.secrets.splice(0);
  authenticator.choosesAnotherPlace = true;
  await client.succeeds(rockpool.addPasskey(await client.succeeds(rockpool.createPasskey())));
  const id = toHex(old?.passkey.credential.id ?? new Uint8Array(0));
  await client.succeeds(rockpool.removePasskey(id));
  authenticator.passkeys.shift();
  return secrets;
}

/** Adds a passkey in another place, whose second prompt may be cancelled or give no secret. Resolves with its id. */
export async function addSpare(
  client: TestClient,
  authenticator: FakeAuthenticator,
  promptFailure?: 'cancelled' | 'noSecret',
): Promise<string> {
  const { givesSecrets, confirm, prompts } = authenticator;
  authenticator.choosesAnotherPlace = true;
  if (promptFailure === 'noSecret') authenticator.givesSecrets = 'never';
  authenticator.confirm = async () => {
    if (promptFailure === 'cancelled' && authenticator.prompts > prompts + 1)
      authenticator.failure = 'cancelled';
  };
  const spare = await client.succeeds(client.rockpool.createPasskey());
  Object.assign(authenticator, { givesSecrets, confirm, failure: undefined });
  await client.succeeds(client.rockpool.addPasskey(spare));
  return toHex(spare.id);
}
