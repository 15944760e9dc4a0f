// The lock of a browser: encrypted rows, files and keys, and its turning on and off with interruptions.

import {
  createDeviceKeys,
  MemoryBlobs,
  MemoryKeys,
  MemoryStore,
  type StorePort,
} from '@rockpool/client-core';
import { blobSuite, storeSuite } from '@rockpool/client-core/suites';
import { BLOCK_BYTES } from '@rockpool/protocol';
import t, { type Test } from 'tap';
import { LOCK_ROW } from '../src/platform/adapters/database.ts';
import { type Cipher, cipherWithKey } from '../src/platform/adapters/lock/cipher.ts';
import {
  finishLocking,
  type Lock,
  type LockStores,
  turnLockOff,
  turnLockOn,
} from '../src/platform/adapters/lock/convert.ts';
import {
  encryptedBlobs,
  partlyEncryptedBlobs,
  storedNames,
} from '../src/platform/adapters/lock/encrypted-blobs.ts';
import { encryptedKeys } from '../src/platform/adapters/lock/encrypted-keys.ts';
import { encryptedStore } from '../src/platform/adapters/lock/encrypted-store.ts';
import {
  createLock,
  decodeLock,
  encodeLock,
  openEmptyLock,
  openLock,
} from '../src/platform/adapters/lock/lock-record.ts';
import { readPageValues } from '../src/platform/adapters/lock/page-values.ts';

const text = (value: string) => new TextEncoder().encode(value);
const cipher = await cipherWithKey(new Uint8Array(32).fill(7));
const secret = new Uint8Array(32).fill(5);
const passkey = {
  rpId: 'old.example',
  credential: Uint8Array.of(1),
  salt: new Uint8Array(32),
  secret,
};

t.test('a lock that b3f8dd52 made with an empty secret is recognized, and opens', async (t) => {
  const empty = await createLock({ ...passkey, secret: new Uint8Array(0) });
  const opened = await openEmptyLock(decodeLock(encodeLock(empty.record)));
  t.same(await opened?.open('row', await empty.cipher.encrypt('row', text('kept'))), text('kept'));
  t.equal(await openEmptyLock((await createLock(passkey)).record), undefined);
});

t.test('the store of a locked browser', async (t) => {
  storeSuite(t, async () => {
    const rows = new MemoryStore();
    const open = () => encryptedStore(rows, cipher);
    return { store: open(), reopen: async () => open(), close: async () => {} };
  });
});

t.test('the files of a locked browser', async (t) => {
  blobSuite(t, async () => {
    const blobs = new MemoryBlobs();
    const open = () => encryptedBlobs(blobs, cipher);
    return { blobs: open(), reopen: async () => open(), close: async () => {} };
  });
});

t.test('a row opens only with the right key, under its own name and whole', async (t) => {
  const rows = new MemoryStore();
  const store = encryptedStore(rows, cipher);
  await store.write([['pool/a', text('the tide is out')]]);
  const row = (await rows.get('pool/a')) ?? new Uint8Array(0);
  t.notMatch(Buffer.from(row).toString('latin1'), 'tide');
  const other = await cipherWithKey(new Uint8Array(32).fill(8));
  await t.rejects(encryptedStore(rows, other).get('pool/a'));
  await rows.write([['pool/b', row]]);
  await t.rejects(store.get('pool/b'), 'moved');
  for (const changed of [
    row.slice(0, -1),
    row.slice(0, 3),
    row.map((byte, at) => byte ^ +(at === 20)),
  ]) {
    await rows.write([['pool/a', changed]]);
    await t.rejects(store.get('pool/a'));
    await t.rejects(store.list('pool/'));
  }
});

t.test('a block of a file that was changed, moved or wiped is not read', async (t) => {
  const blobs = new MemoryBlobs();
  const files = encryptedBlobs(blobs, cipher);
  const content = new Uint8Array(3 * BLOCK_BYTES + 5).map((_, at) => at % 251);
  await files.write('ab', 0, content);
  t.equal(await files.size('ab'), content.length);
  t.same(
    await files.read('ab', BLOCK_BYTES - 2, 4),
    content.slice(BLOCK_BYTES - 2, BLOCK_BYTES + 2),
  );
  const [name = ''] = await blobs.names();
  const slot = ((await blobs.size(name)) ?? 0) - 5 - 29;
  const second = await blobs.read(name, slot / 3, slot / 3);
  for (const wrong of [second.map((byte, at) => byte ^ +(at === 99)), second.map(() => 0)]) {
    await blobs.write(name, slot / 3, wrong);
    await t.rejects(files.read('ab', BLOCK_BYTES, 1));
  }
  await blobs.write(name, 0, second);
  await t.rejects(files.read('ab', 0, 1), 'moved');
  t.equal((await files.read('ab', 2 * BLOCK_BYTES, 9)).length, 9);
});

t.test('only the secret of the passkey opens the lock', async (t) => {
  const { record } = await createLock(passkey);
  await t.resolves(openLock(record, secret));
  await t.rejects(openLock(record, new Uint8Array(32)));
});

t.test(
  'a lock names the host of its passkey, which is that of the page in version 1',
  async (t) => {
    const { record } = await createLock(passkey);
    t.strictSame(decodeLock(encodeLock(record)), record);
    Object.assign(globalThis, { location: { hostname: 'page.example' } });
    t.teardown(() => Reflect.deleteProperty(globalThis, 'location'));
    const first = Uint8Array.of(1, 0, ...record.salt, ...record.key, ...record.credential);
    t.strictSame(decodeLock(first), { ...record, rpId: 'page.example' });
  },
);

t.test('keys that are made under the lock are stored encrypted, and work', async (t) => {
  const store = encryptedStore(new MemoryStore(), cipher);
  const handles = new MemoryKeys();
  const keys = createDeviceKeys(crypto.subtle, encryptedKeys(store, handles), { exportable: true });
  await keys.create('device-1');
  t.equal(await handles.get('device-1:sign'), undefined);
  t.equal((await keys.sign('device-1', text('x'))).length, 64);
  const pair = await encryptedKeys(store, handles).get('device-1:ecdh');
  t.equal(pair?.privateKey.extractable, false);
  await keys.remove('device-1');
  t.equal(await keys.load('device-1'), undefined);
});

/** A browser whose storage stops working after some steps, as when its tab is closed. */
class Browser {
  readonly rows = new MemoryStore();
  readonly lockedRows = new MemoryStore();
  readonly keys = new ListedKeys();
  readonly lockedKeys = new ListedKeys();
  readonly blobs = new MemoryBlobs();
  page: Readonly<Record<string, string>> = {};
  remainingSteps = Number.POSITIVE_INFINITY;

  places(): LockStores {
    const step = () => {
      if (this.remainingSteps-- <= 0) throw new Error('the tab was closed');
    };
    return {
      open: { rows: stepwise(this.rows, step), keys: stepwise(this.keys, step) },
      locked: { rows: stepwise(this.lockedRows, step), keys: stepwise(this.lockedKeys, step) },
      blobs: stepwise(this.blobs, step),
      page: {
        read: () => this.page,
        write: (values) => {
          step();
          this.page = values;
        },
        clear: () => {
          step();
          this.page = {};
        },
      },
    };
  }
}

class ListedKeys extends MemoryKeys {
  readonly #names = new Set<string>();

  override async put(name: string, pair: CryptoKeyPair): Promise<void> {
    this.#names.add(name);
    await super.put(name, pair);
  }

  override async delete(name: string): Promise<void> {
    this.#names.delete(name);
    await super.delete(name);
  }

  async names(): Promise<readonly string[]> {
    return [...this.#names];
  }
}

function stepwise<T extends object>(target: T, step: () => void): T {
  return new Proxy(target, {
    get(_, name) {
      const value = Reflect.get(target, name, target);
      if (typeof value !== 'function') return value;
      return async (...options: unknown[]) => {
        step();
        return value.apply(target, options);
      };
    },
  });
}

const FILE = new Uint8Array(BLOCK_BYTES + 9).map((_, at) => at % 199);
const nothing = () => {};

async function usedBrowser(): Promise<Browser> {
  const browser = new Browser();
  await browser.rows.write([
    ['account', text('Ada')],
    ['pool/a', text('Tide tables')],
    ['OWNER', text('tab 1')],
  ]);
  await createDeviceKeys(crypto.subtle, browser.keys).create('device-1');
  await browser.blobs.write('aa', 0, FILE);
  // Of this file, only the last block has arrived.
  await browser.blobs.write('bb', 2 * BLOCK_BYTES, FILE.slice(0, 7));
  browser.page = { draft: 'not sent yet' };
  return browser;
}

/** What the next start does: it continues what was interrupted. */
async function startAgain(browser: Browser): Promise<Cipher | undefined> {
  browser.remainingSteps = Number.POSITIVE_INFINITY;
  const row = await browser.rows.get(LOCK_ROW);
  if (row === undefined) return undefined;
  const record = decodeLock(row);
  const opened = await openLock(record, secret);
  if (!record.isEnding) {
    await finishLocking(browser.places(), opened, nothing);
    return opened;
  }
  await turnLockOff(browser.places(), { record, cipher: opened }, nothing);
  return undefined;
}

async function contentOf(browser: Browser, opened: Cipher | undefined) {
  const store: StorePort = opened ? encryptedStore(browser.lockedRows, opened) : browser.rows;
  const blobs = opened ? encryptedBlobs(browser.blobs, opened) : browser.blobs;
  const handles = opened ? encryptedKeys(store, browser.lockedKeys) : browser.keys;
  const read = async (key: string) => new TextDecoder().decode(await store.get(key));
  return {
    rows: [await read('account'), await read('pool/a')],
    page: opened ? await readPageValues(store) : browser.page,
    files: [
      Buffer.compare(await blobs.read('aa', 0, FILE.length), FILE),
      [...(await blobs.read('bb', 2 * BLOCK_BYTES, 7))],
    ],
    signs: (await createDeviceKeys(crypto.subtle, handles).sign('device-1', text('x'))).length,
  };
}

async function assertNothingOpen(t: Test, browser: Browser): Promise<void> {
  t.same((await browser.rows.list('')).map(([key]) => key).sort(), ['LOCK', 'OWNER']);
  t.same((await storedNames(browser.blobs)).plain, []);
  t.same(await browser.keys.names(), []);
  t.same(browser.page, {});
}

for (const direction of ['on', 'off'] as const) {
  t.test(`the lock is turned ${direction}, with an interruption at every step`, async (t) => {
    const wanted = await contentOf(await usedBrowser(), undefined);
    let interruptions = 0;
    for (let steps = 0; ; steps++) {
      const browser = await usedBrowser();
      const lock: Lock = await createLock(passkey);
      if (direction === 'off') await turnLockOn(browser.places(), lock, nothing);
      browser.remainingSteps = steps;
      const turn = direction === 'on' ? turnLockOn : turnLockOff;
      const isDone = await turn(browser.places(), lock, nothing).then(
        () => true,
        () => false,
      );
      const opened = await startAgain(browser);
      t.same(await contentOf(browser, opened), wanted, `after ${steps} steps`);
      if (opened !== undefined) await assertNothingOpen(t, browser);
      if (isDone) {
        t.equal(opened !== undefined, direction === 'on');
        break;
      }
      interruptions++;
    }
    t.ok(interruptions > 20, `${interruptions} interruptions`);
  });
}

t.test('a file for whose copy the disk has no space stays open and usable', async (t) => {
  const browser = await usedBrowser();
  const lock = await createLock(passkey);
  browser.blobs.bytesMax = 4 * BLOCK_BYTES;
  await turnLockOn(browser.places(), lock, nothing);
  const { plain } = await storedNames(browser.blobs);
  t.ok(plain.length > 0);
  const blobs = partlyEncryptedBlobs(browser.blobs, lock.cipher, new Set(plain));
  t.equal(Buffer.compare(await blobs.read('aa', 0, FILE.length), FILE), 0);
  t.same([...(await blobs.names())].sort(), ['aa', 'bb']);
  browser.blobs.bytesMax = Number.POSITIVE_INFINITY;
  await finishLocking(browser.places(), lock.cipher, nothing);
  await assertNothingOpen(t, browser);
});
