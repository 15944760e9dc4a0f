// Tests docs/internals/protocol/vectors.md, the examples for other implementations. Each value is computed from the inputs on
// the page. Signatures are random, so the ones on the page are verified instead.
import { createECDH } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import {
  admitInput,
  type Bytes,
  bindingSignInput,
  chainEntryHash,
  concatBytes,
  descriptionSignInput,
  deviceId,
  encodeBlockFrame,
  encodeCbor,
  encodeEnrolment,
  encodeEnvelope,
  encodeInviteLink,
  encodePairingLink,
  encodeRecordHeader,
  enrolmentChallenge,
  fromHex,
  inviteProofBytes,
  leafInput,
  merkleTree,
  NO_RECORD,
  pairingCode,
  pairingCommit,
  pairingDigits,
  pairingMac,
  paperKeyHash,
  paperPrivateKey,
  paperText,
  poolRef,
  recordContent,
  recordHash,
  recordSignInput,
  registrationChallenge,
  sha256Bytes,
  signInput,
  socketProofBytes,
  toBase64url,
  toHex,
  userHandle,
  userRef,
  utf8,
  validatePoolChainEntry,
  validateUserChainEntry,
} from '../src/index.ts';
import { verifyChecks } from '../testing/index.ts';

const page = readFileSync(
  join(import.meta.dirname, '..', '..', 'docs', 'internals', 'protocol', 'vectors.md'),
  'utf8',
);
const written = new Map(
  [...page.matchAll(/^([a-z0-9 ]+): (\S*)$/gm)].map(([, name = '', value = '']) => [name, value]),
);

const repeat = (byte: number, length: number): Bytes => new Uint8Array(length).fill(byte);
const pointOf = (privateByte: number): Bytes => {
  const ecdh = createECDH('prime256v1');
  ecdh.setPrivateKey(repeat(privateByte, 32));
  return new Uint8Array(ecdh.getPublicKey());
};
const signature = (name: string): Bytes => fromHex(written.get(name) ?? '') ?? new Uint8Array(64);

const LOG_TIME = 1_800_000_000_000;
const EXPIRY = LOG_TIME + 86_400_000;
const REALM = repeat(0xaa, 32);
const NODE = repeat(0xab, 16);
const NONCE = repeat(0xac, 32);
const ORIGIN = 'http://localhost:8080';

const v = 1 as const;
const device = { sign: pointOf(0x11), ecdh: pointOf(0x22), kind: 'browser' as const };
const passkey = pointOf(0x33);
const inviteKey = pointOf(0x44);
const second = { sign: pointOf(0x55), ecdh: pointOf(0x66), kind: 'phone' as const };
const [id, secondId] = [deviceId(device.sign), deviceId(second.sign)];

function chains() {
  const salt = repeat(0x01, 16);
  const handle = userHandle(device.sign, salt);
  const coseKey = concatBytes(
    fromHex('a5010203262001215820') ?? new Uint8Array(),
    passkey.subarray(1, 33),
    fromHex('225820') ?? new Uint8Array(),
    passkey.subarray(33),
  );
  const credential = { id: repeat(0x02, 16), key: coseKey, rpId: 'localhost', origins: [ORIGIN] };
  const genesis = encodeCbor({
    v,
    kind: 'user.genesis',
    salt,
    credential,
    device,
    expiry: EXPIRY,
    policy: 0,
  });
  const user = userRef(handle, chainEntryHash(genesis));
  const author = { user, head: [0, user[1]], device: id };
  const poolGenesis = encodeCbor({ v, kind: 'pool.genesis', salt: repeat(0x03, 16), author });
  const pool = poolRef(chainEntryHash(poolGenesis));
  const invite = encodeCbor({
    v,
    kind: 'pool.invite',
    pool,
    seq: 1,
    prev: pool[1],
    time: LOG_TIME,
    author,
    key: inviteKey,
    role: 'member',
    uses: 1,
    expiry: EXPIRY,
    approval: 0,
  });
  const certificate = encodeEnrolment({
    v,
    kind: 'enrol',
    device: second,
    capability: 'full',
    expiry: LOG_TIME + 540_000,
  });
  return { salt, handle, coseKey, genesis, user, author, poolGenesis, pool, invite, certificate };
}

const made = chains();
const { handle, user, pool } = made;

function envelopes() {
  const by = (name: string) => [{ by: 'device' as const, device: id, sig: signature(name) }];
  return {
    genesis: encodeEnvelope({ v, link: made.genesis, sigs: by('user genesis signature') }),
    pool: encodeEnvelope({ v, link: made.poolGenesis, sigs: by('pool genesis signature') }),
  };
}

function proofs(): Record<string, string> {
  const shared = { realm: REALM, node: NODE, origin: ORIGIN, nonce: NONCE, expiry: LOG_TIME };
  const description = {
    type: 'description' as const,
    pool: pool[1],
    from: id,
    to: secondId,
    connection: repeat(0x04, 16),
    role: 'offer' as const,
    sdp: utf8('v=0\r\n'),
    time: LOG_TIME,
  };
  const binding = {
    pool: pool[1],
    from: id,
    to: secondId,
    connection: repeat(0x04, 16),
    offer: sha256Bytes(utf8('v=0\r\n')),
    answer: repeat(0x05, 32),
    poolHead: [0, pool[1]] as const,
  };
  return {
    'create challenge': toBase64url(registrationChallenge(NONCE, handle)),
    'enrolment certificate': toHex(made.certificate),
    'get challenge': toBase64url(enrolmentChallenge(made.certificate)),
    'socket proof': toHex(socketProofBytes({ ...shared, device: id })),
    'invite proof': toHex(inviteProofBytes({ ...shared, invite: inviteKey })),
    admission: toHex(admitInput(REALM, handle)),
    'signal body': toHex(
      encodeCbor({ type: 'restart', pool: pool[1], connection: new Uint8Array(16) }),
    ),
    'description input': toHex(descriptionSignInput(description)),
    'hello input': toHex(bindingSignInput(binding)),
  };
}

function records(): Record<string, string> {
  const body = encodeCbor({ v, text: 'hello' });
  const salt = repeat(0x06, 32);
  const header = encodeRecordHeader({
    pool: pool[1],
    device: id,
    incarnation: repeat(0x07, 16),
    seq: 0,
    previous: NO_RECORD,
    ms: LOG_TIME,
    counter: 0,
    poolSeq: 0,
    poolHead: pool[1],
    kind: 'text',
    content: recordContent(salt, body),
  });
  const leaves = [0x61, 0x62, 0x63].map((byte) => sha256Bytes(leafInput(Uint8Array.of(byte))));
  const tree = merkleTree(leaves);
  return {
    'text body': toHex(body),
    'record content': toHex(recordContent(salt, body)),
    'record header': toHex(header),
    'record input': toHex(recordSignInput(header)),
    'record id': toHex(recordHash(header)),
    'merkle root': toHex(tree.root),
    'merkle proof of c': toHex(concatBytes(...tree.proof(2))),
    'empty file': toHex(merkleTree([]).root),
    'block frame': toHex(encodeBlockFrame({ transfer: 7, offset: 61440, payload: utf8('abc') })),
  };
}

function pairing(): Record<string, string> {
  const announcement = { device: second, nonce: repeat(0x08, 32) };
  const commit = pairingCommit(announcement);
  const introduction = { user, head: [0, user[1]] as const, device: id, nonce: repeat(0x09, 32) };
  const begun = { realm: REALM, commit, introduction };
  const secret = repeat(0x0a, 32);
  const code = pairingCode(NODE, Uint8Array.of(1, 2, 3, 4, 5, 6, 7));
  return {
    'pairing code': code,
    'pairing commit': toHex(commit),
    'pairing mac': toHex(pairingMac(secret, begun)),
    'pairing digits': pairingDigits(begun, announcement),
    'new device fragment': encodePairingLink({ v, realm: REALM, code, commit, secret }),
  };
}

function changes(): Record<string, string> {
  const paperSecret = repeat(0x0b, 16);
  const ecdh = createECDH('prime256v1');
  ecdh.setPrivateKey(paperPrivateKey(paperSecret));
  const recovery = paperKeyHash(new Uint8Array(ecdh.getPublicKey()));
  const { author } = made;
  const userChainEntry = { v, user, seq: 1, prev: user[1], time: LOG_TIME };
  const poolChainEntry = { v, pool, seq: 1, prev: pool[1], time: LOG_TIME, author };
  const logs = [[repeat(0x07, 16), 1, repeat(0x0c, 32)]];
  return {
    'paper private key': toHex(paperPrivateKey(paperSecret)),
    'paper text': paperText(paperSecret),
    'paper key hash': toHex(recovery),
    'user change': toHex(
      encodeCbor({ kind: 'user.change', ...userChainEntry, devices: [secondId], recovery }),
    ),
    'pool end': toHex(encodeCbor({ kind: 'pool.end', ...poolChainEntry, user, logs })),
    'pool end 2': toHex(
      encodeCbor({
        kind: 'pool.end',
        ...poolChainEntry,
        v: 2,
        user,
        logs: logs.map((it) => [id, ...it]),
      }),
    ),
    'pool role': toHex(encodeCbor({ kind: 'pool.role', ...poolChainEntry, user, role: 'owner' })),
    'pool withdraw': toHex(
      encodeCbor({ kind: 'pool.withdraw', ...poolChainEntry, invite: chainEntryHash(made.invite) }),
    ),
  };
}

function computed(): Record<string, string> {
  const link = { v, realm: REALM, pool, priv: repeat(0x44, 32), pub: inviteKey };
  return {
    'device id': toHex(id),
    'target device id': toHex(secondId),
    handle: toHex(handle),
    'user slot': String(user[0]),
    'cose key': toHex(made.coseKey),
    'user genesis': toHex(made.genesis),
    'user id': toHex(user[1]),
    'user genesis envelope': toHex(envelopes().genesis),
    'pool genesis': toHex(made.poolGenesis),
    'pool id': toHex(pool[1]),
    'pool slot': String(pool[0]),
    'pool invite': toHex(made.invite),
    'invite hash': toHex(chainEntryHash(made.invite)),
    'invite fragment': encodeInviteLink(link),
    ...changes(),
    ...proofs(),
    ...pairing(),
    ...records(),
  };
}

t.test(
  'the examples in vectors.md equal the values that this implementation computes',
  async (t) => {
    for (const [name, value] of Object.entries(computed())) {
      t.equal(written.get(name), value, name);
    }
    // circuit.test.ts computes these.
    const isOfCircuit = (name: string) => name.startsWith('circuit ');
    const signed = ['user genesis signature', 'pool genesis signature', 'signal sealed'];
    t.same(
      [...written.keys()].filter((name) => !signed.includes(name) && !isOfCircuit(name)).sort(),
      Object.keys(computed()).sort(),
    );
  },
);

t.test('the signatures in vectors.md are valid', async (t) => {
  const userChainEntry = validateUserChainEntry(undefined, envelopes().genesis, LOG_TIME);
  if (!userChainEntry.ok) throw new Error(userChainEntry.detail);
  t.ok(verifyChecks(userChainEntry.value.checks));
  const poolChainEntry = validatePoolChainEntry(
    undefined,
    envelopes().pool,
    LOG_TIME,
    userChainEntry.value.state,
  );
  if (!poolChainEntry.ok) throw new Error(poolChainEntry.detail);
  t.ok(verifyChecks(poolChainEntry.value.checks));
  t.notOk(
    verifyChecks([
      {
        kind: 'p256',
        point: device.sign,
        message: signInput('stmt', made.invite),
        signature: signature('user genesis signature'),
      },
    ]),
  );
});
