import { runInNewContext } from 'node:vm';
import { encodeCbor, toBase64url } from '@rockpool/protocol';
import t from 'tap';
import {
  readAssertion,
  readRegistration,
  readSecret,
} from '../src/platform/adapters/passkey-answers.ts';
import { browserPasskeys } from '../src/platform/adapters/passkeys.ts';

const ID = Uint8Array.of(7, 7, 7, 7);
const COSE = [0xa2, 0x01, 0x02, 0x03, 0x26];
const CLIENT_DATA = Uint8Array.of(1, 2, 3);

t.beforeEach(() => void Object.assign(globalThis, { PublicKeyCredential: {} }));

/** Authenticator data of a registration: 55 bytes, the credential's id, its key. */
function attestation(): Uint8Array {
  const head = new Uint8Array(55);
  head[32] = 0x45;
  head[54] = ID.length;
  return encodeCbor({ fmt: 'none', attStmt: {}, authData: Uint8Array.of(...head, ...ID, ...COSE) });
}

const registration = {
  rawId: ID,
  response: { attestationObject: attestation(), clientDataJSON: CLIENT_DATA },
};

t.test('a new passkey is read from a plain object without methods', async (t) => {
  const read = readRegistration(registration);
  t.same([...(read?.coseKey ?? [])], COSE);
  t.same([...(read?.credential ?? [])], [...ID]);
  t.same([...(read?.clientData ?? [])], [...CLIENT_DATA]);
});

t.test('bytes may be buffers from an extension, or base64url', async (t) => {
  const foreign: ArrayBuffer = runInNewContext('Uint8Array.of(7, 7, 7, 7).buffer');
  t.notOk(foreign instanceof ArrayBuffer);
  for (const rawId of [foreign, ID.buffer, toBase64url(ID)]) {
    t.same([...(readRegistration({ ...registration, rawId })?.credential ?? [])], [...ID]);
  }
  t.same(
    readRegistration({ ...registration, rawId: undefined, id: toBase64url(ID) })?.credential,
    ID,
  );
});

t.test('a sign-in is read by its fields, and only with a user handle', async (t) => {
  const response = {
    authenticatorData: ID,
    clientDataJSON: CLIENT_DATA,
    signature: ID,
    userHandle: ID,
  };
  t.same(readAssertion({ rawId: ID, response })?.userHandle, ID);
  t.equal(readAssertion({ rawId: ID, response: { ...response, userHandle: null } }), undefined);
});

t.test('a passkey that the prompt has listed need not name its user', async (t) => {
  const response = {
    authenticatorData: ID,
    clientDataJSON: CLIENT_DATA,
    signature: ID,
    userHandle: null,
  };
  Object.assign(navigator, { credentials: { get: async () => ({ rawId: ID, response }) } });
  const prompt = { rpId: 'example.org', challenge: new Uint8Array(32) };
  t.match(await browserPasskeys.authenticate({ ...prompt, allow: [ID] }), {
    credential: ID,
    sig: ID,
  });
  t.equal(await browserPasskeys.authenticate(prompt), 'unavailable');
});

t.test('the secret for the lock has 32 bytes, in any form', async (t) => {
  const secret = new Uint8Array(32).fill(251);
  for (const form of [secret, secret.buffer, [...secret], toBase64url(secret)])
    t.same(readSecret(form), secret);
  for (const form of [undefined, '', '!', {}, 32, [], secret.subarray(1), new ArrayBuffer(0)])
    t.equal(readSecret(form), undefined);
});

t.test('a response without a required field is refused', async (t) => {
  for (const answer of [
    null,
    undefined,
    'text',
    {},
    { rawId: ID },
    { ...registration, response: {} },
  ]) {
    t.equal(readRegistration(answer), undefined);
    t.equal(readAssertion(answer), undefined);
  }
});

t.test('a refusal to use the passkeys of a former host name is told apart', async (t) => {
  const get = () => Promise.reject(new DOMException('refused', 'SecurityError'));
  Object.assign(navigator, { credentials: { get } });
  Object.assign(globalThis, { location: { hostname: 'new.example' } });
  const signIn = (rpId: string) =>
    browserPasskeys.authenticate({ rpId, challenge: new Uint8Array(32) });
  t.equal(await signIn('old.example'), 'otherHost');
  t.equal(await signIn('new.example'), 'unavailable');
});

t.test('a browser without WebAuthn is not asked', async (t) => {
  Reflect.deleteProperty(globalThis, 'PublicKeyCredential');
  Object.assign(navigator, { credentials: { create: async () => registration } });
  const prompt = { rpId: 'example.org', challenge: ID, userHandle: ID, userName: 'Ada' };
  t.equal(await browserPasskeys.register(prompt), 'unavailable');
});

t.test('a system that refuses PRF is asked for a passkey without it', async (t) => {
  const asked: boolean[] = [];
  let refusal = 'UnknownError';
  const create = async ({ publicKey }: CredentialCreationOptions) => {
    asked.push(publicKey?.extensions !== undefined);
    if (publicKey?.extensions) throw new DOMException('refused', refusal);
    return registration;
  };
  Object.assign(navigator, { credentials: { create } });
  const prompt = { rpId: 'example.org', challenge: ID, userHandle: ID, userName: 'Ada' };
  t.match(await browserPasskeys.register(prompt), { credential: ID, secret: undefined });
  t.same(asked.splice(0), [true, false]);
  refusal = 'AbortError';
  t.same([await browserPasskeys.register(prompt), asked], ['cancelled', [true]]);
});
