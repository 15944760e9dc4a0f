import { randomBytes, webcrypto } from 'node:crypto';
import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CommandContext } from '@rockpool/cli';
import { createDeviceKeys, type StorePort } from '@rockpool/client-core';
import fc from 'fast-check';
import t from 'tap';
import { passphrasesOf } from '../src/cli/passphrases.ts';
import { nodeCrypto, subtle } from '../src/platform/adapters/crypto.ts';
import { encryptedKeyStore } from '../src/platform/adapters/key-store.ts';
import {
  type Keyring,
  KeyringError,
  type KeyringFailure,
} from '../src/platform/adapters/keyring.ts';
import { type MasterKeySources, openMasterKey } from '../src/platform/adapters/master-key.ts';
import {
  decodeMasterKeyFile,
  encodeMasterKeyFile,
  type MasterKeyLocation,
} from '../src/platform/adapters/master-key-file.ts';
import { AgentError } from '../src/platform/agent-errors.ts';

const root = t.testdir();
const freshFile = async () => join(await mkdtemp(join(root, 'key-')), 'master-key');
const scryptCost = { costLog2: 4 };
const GOOD = 'correct horse battery staple';

class MemoryKeyring implements Keyring {
  readonly entries = new Map<string, Uint8Array>();
  failure: KeyringFailure | undefined;

  async read(name: string): Promise<Uint8Array | undefined> {
    if (this.failure) throw new KeyringError(this.failure);
    return this.entries.get(name);
  }

  async write(name: string, secret: Uint8Array): Promise<void> {
    if (this.failure) throw new KeyringError(this.failure);
    this.entries.set(name, secret);
  }
}

function sources(keyring: Keyring | undefined, passphrase?: string): MasterKeySources {
  return { keyring, passphrases: { ask: async () => passphrase }, scryptCost };
}

function memoryRows(): StorePort & { readonly content: Map<string, Uint8Array> } {
  const content = new Map<string, Uint8Array>();
  return {
    content,
    get: async (key) => content.get(key),
    async write(rows) {
      for (const [key, value] of rows) {
        if (value === undefined) content.delete(key);
        else content.set(key, value);
      }
    },
    list: async () => [...content],
  };
}

t.test('the master key is stored in the keyring', async (t) => {
  const [path, keyring] = [await freshFile(), new MemoryKeyring()];
  const key = await openMasterKey(path, sources(keyring));
  t.equal(key.length, 32);
  t.same(await openMasterKey(path, sources(keyring)), key);
  t.notMatch(await readFile(path, 'utf8'), Buffer.from(key).toString('hex'));
});

t.test('a locked, unavailable or empty keyring has its own error', async (t) => {
  const [path, keyring] = [await freshFile(), new MemoryKeyring()];
  await openMasterKey(path, sources(keyring));
  keyring.failure = 'locked';
  await t.rejects(openMasterKey(path, sources(keyring, GOOD)), { code: 'AGENT_KEYRING_LOCKED' });
  keyring.failure = 'unavailable';
  await t.rejects(openMasterKey(path, sources(keyring)), { code: 'AGENT_KEYRING_UNAVAILABLE' });
  await t.rejects(openMasterKey(path, sources(undefined)), { code: 'AGENT_KEYRING_UNAVAILABLE' });
  keyring.failure = undefined;
  keyring.entries.clear();
  await t.rejects(openMasterKey(path, sources(keyring)), { code: 'AGENT_KEYRING_EMPTY' });
});

t.test('without a keyring the master key is encrypted with a passphrase', async (t) => {
  const path = await freshFile();
  await t.rejects(openMasterKey(path, sources(undefined)), { code: 'AGENT_PASSPHRASE_NEEDED' });
  await t.rejects(openMasterKey(path, sources(undefined, 'short')), {
    code: 'AGENT_PASSPHRASE_UNFIT',
  });
  const failing = new MemoryKeyring();
  failing.failure = 'locked';
  await t.rejects(openMasterKey(path, sources(failing)), { code: 'AGENT_KEYRING_LOCKED' });
  failing.failure = 'unavailable';
  const key = await openMasterKey(path, sources(failing, GOOD));
  t.same(await openMasterKey(path, sources(new MemoryKeyring(), GOOD)), key);
  for (const wrong of [
    'correct horse battery stable',
    GOOD.toUpperCase(),
    '',
    'x'.repeat(10_000),
  ]) {
    await t.rejects(openMasterKey(path, sources(undefined, wrong)), {
      code: 'AGENT_PASSPHRASE_WRONG',
    });
  }
  await t.rejects(openMasterKey(path, sources(undefined)), { code: 'AGENT_PASSPHRASE_NEEDED' });
});

t.test('the same letters in another Unicode form are the same passphrase', async (t) => {
  const path = await freshFile();
  const key = await openMasterKey(path, sources(undefined, 'caf\u00e9 caf\u00e9 caf\u00e9'));
  t.same(await openMasterKey(path, sources(undefined, 'cafe\u0301 cafe\u0301 cafe\u0301')), key);
});

t.test('a byte order mark in the passphrase file is ignored', async (t) => {
  const file = join(t.testdir({ passphrase: `\ufeff${GOOD}\r\n` }), 'passphrase');
  const context = { env: { ROCKPOOL_PASSPHRASE_FILE: file } } as unknown as CommandContext;
  t.equal(await passphrasesOf(context).ask('unlock'), GOOD);
  const path = await freshFile();
  const key = await openMasterKey(path, sources(undefined, `\ufeff${GOOD}`));
  t.same(
    await openMasterKey(path, sources(undefined, GOOD)),
    key,
    'also if the key was encrypted with it',
  );
});

t.test(
  'a passphrase file is read as it was saved, and opens what 0.5.0 encrypted with it',
  async (t) => {
    const typed = 'schöne Grüße aus Köln';
    const unmarked = Buffer.from(typed, 'utf16le');
    const fromFile = (content: Buffer) => {
      const env = { ROCKPOOL_PASSPHRASE_FILE: '-' };
      const context = { env, terminal: { input: [content] } } as unknown as CommandContext;
      return { ...sources(undefined), passphrases: passphrasesOf(context) };
    };
    const saved = [
      Buffer.from(`${typed} \r\n`, 'latin1'),
      Buffer.from(`\ufeff${typed}\r\n`, 'utf16le'),
    ];
    for (const content of saved) {
      const path = await freshFile();
      const key = await openMasterKey(path, fromFile(content));
      t.same(await openMasterKey(path, sources(undefined, typed)), key);
    }
    for (const content of [...saved, unmarked]) {
      const path = await freshFile();
      const key = await openMasterKey(
        path,
        sources(undefined, String(content).replace(/\r\n$/, '')),
      );
      t.same(await openMasterKey(path, fromFile(content)), key);
    }
    await t.rejects(openMasterKey(await freshFile(), fromFile(unmarked)), {
      code: 'TEXT_ENCODING',
    });
  },
);

t.test('a person whose new passphrase is too short is asked again at once', async (t) => {
  const answers = ['too short', GOOD, 'something else', GOOD, GOOD];
  const shown: string[] = [];
  const terminal = {
    error: (text: string) => void shown.push(text),
    async askSecret(question: string) {
      shown.push(question);
      return answers.shift();
    },
  };
  const context = { env: {}, terminal } as unknown as CommandContext;
  t.equal(await passphrasesOf(context).ask('choose'), GOOD);
  t.match(shown.slice(1), [
    'Passphrase: ',
    /too short.* 12 to 256 characters/,
    'Passphrase: ',
    'Repeat the passphrase: ',
    'The two passphrases differ.',
    'Passphrase: ',
    'Repeat the passphrase: ',
  ]);
});

t.test('a damaged file is not reported as a wrong passphrase', async (t) => {
  const path = await freshFile();
  await openMasterKey(path, sources(undefined, GOOD));
  const file = await readFile(path);
  for (let at = 0; at < file.length; at++) {
    const changed = Buffer.from(file);
    changed[at]! ^= 1;
    await writeFile(path, changed);
    await t.rejects(openMasterKey(path, sources(undefined, GOOD)), {
      code: 'AGENT_KEY_FILE_DAMAGED',
    });
    await writeFile(path, file.subarray(0, at));
    await t.rejects(openMasterKey(path, sources(undefined, GOOD)), {
      code: 'AGENT_KEY_FILE_DAMAGED',
    });
  }
});

t.test('a file with a cost or length outside the limits is refused', (t) => {
  const secret = {
    costLog2: 17,
    blockSize: 8,
    parallelization: 1,
    salt: new Uint8Array(16),
    nonce: new Uint8Array(12),
    sealed: new Uint8Array(48),
  };
  const location: MasterKeyLocation = { kind: 'passphrase', secret };
  t.same(decodeMasterKeyFile(encodeMasterKeyFile(location)), location);
  for (const invalid of [
    { costLog2: 31 },
    { costLog2: 1.5 },
    { blockSize: 1_000 },
    { parallelization: 0 },
    { salt: new Uint8Array(0) },
    { sealed: new Uint8Array(47) },
  ]) {
    const text = encodeMasterKeyFile({ kind: 'passphrase', secret: { ...secret, ...invalid } });
    t.throws(() => decodeMasterKeyFile(text), { code: 'AGENT_KEY_FILE_DAMAGED' });
  }
  fc.assert(
    fc.property(fc.string({ maxLength: 300 }), (text) => {
      try {
        decodeMasterKeyFile(text);
        return false;
      } catch (error) {
        return error instanceof AgentError;
      }
    }),
  );
  t.end();
});

t.test("a device's keys are stored, and their private keys cannot be exported", async (t) => {
  const [rows, masterKey] = [memoryRows(), new Uint8Array(randomBytes(32))];
  const port = () =>
    createDeviceKeys(subtle, encryptedKeyStore(rows, masterKey), { exportable: true });
  const made = await port().create('me');
  t.same(await port().load('me'), made);
  const message = Uint8Array.of(1, 2, 3);
  const { verifyP256, encrypt } = nodeCrypto();
  t.ok(await verifyP256(made.sign, message, await port().sign('me', message)));
  const encrypted = await encrypt(made.ecdh, message, Uint8Array.of(9));
  t.same(await port().open('me', encrypted, Uint8Array.of(9)), message);
  const held = await encryptedKeyStore(rows, masterKey).get('me:sign');
  t.equal(held?.privateKey.extractable, false);
  const privateKey = held?.privateKey as webcrypto.CryptoKey;
  await t.rejects(webcrypto.subtle.exportKey('pkcs8', privateKey));
  await port().remove('me');
  t.equal(await port().load('me'), undefined);
});

t.test('keys with a wrong master key, a wrong name or a changed bit are refused', async (t) => {
  const [rows, masterKey] = [memoryRows(), new Uint8Array(randomBytes(32))];
  await createDeviceKeys(subtle, encryptedKeyStore(rows, masterKey), { exportable: true }).create(
    'me',
  );
  const refused = { code: 'AGENT_KEYS_DAMAGED' };
  await t.rejects(encryptedKeyStore(rows, new Uint8Array(32)).get('me:sign'), refused);
  const row = rows.content.get('me:sign') ?? new Uint8Array();
  rows.content.set('you:sign', row);
  await t.rejects(encryptedKeyStore(rows, masterKey).get('you:sign'), refused);
  for (let at = 0; at < row.length; at += 7) {
    const changed = row.slice();
    changed[at]! ^= 0x10;
    rows.content.set('me:sign', changed);
    await t.rejects(encryptedKeyStore(rows, masterKey).get('me:sign'), refused);
  }
  rows.content.set('me:sign', new Uint8Array(3));
  await t.rejects(encryptedKeyStore(rows, masterKey).get('me:sign'), refused);
});

t.test('short and long data are hashed correctly, by fast and slow processors', async (t) => {
  const [fast, slow] = [nodeCrypto('fast'), nodeCrypto('slow')];
  for (const length of [0, 1, 1024 * 1024, 1024 * 1024 + 1]) {
    const data = new Uint8Array(length).fill(7, 1);
    const digest = new Uint8Array(await webcrypto.subtle.digest('SHA-256', data));
    t.same([await fast.sha256(data), await slow.sha256(data)], [digest, digest]);
    if (length > 0) t.same(new Uint8Array(fast.leafHash?.(data.subarray(1)) ?? []), digest);
  }
});
