// The forms of second logs are final. The vectors below are examples for other implementations.

import fc from 'fast-check';
import t from 'tap';
import {
  type Bytes,
  decodeAnyRecord,
  decodeRecord,
  decodeSecondBody,
  encodeCbor,
  encodeRecordHeader,
  equalBytes,
  FLAG_SHOWN,
  isOfSecondLog,
  joinRecord,
  NO_RECORD,
  RECORD_BODY_BYTES_MAX,
  recordHash,
  type SecondBodies,
  type SecondKind,
  secondBodySchemas,
  toHex,
  utf8,
} from '../src/index.ts';
import * as arb from './arbitraries.ts';
import { holdsForAll } from './holds-for-all.ts';

const repeat = (byte: number, length: number): Bytes => new Uint8Array(length).fill(byte);
const of = repeat(0x01, 32);
const v = 1 as const;
const on = 1 as const;

const BODIES: SecondBodies = {
  reply: { v, of, to: repeat(0x02, 32) },
  edit: { v, of, text: 'two\nlines' },
  reaction: { v, of, emoji: '👩‍🚀', on },
  retract: { v, of },
  pin: { v, of, on },
  important: { v, of, on },
  confirm: { v, of, on: 0 },
  mention: { v, of, users: [repeat(0x03, 32)] },
  acknowledge: { v, of },
  poll: { v, of, multiple: 1 },
  vote: { v, of, choices: [0, 2] },
  pollEnd: { v, of },
  event: { v, of, title: 'A', start: '2027-03-27', zone: 'UTC' },
  eventDate: { v, of, date: '2027-03-27', cancelled: 1 },
  eventAnswer: { v, of, date: '2027-03-27', answer: 'no' },
  ring: { v, of, step: 'ended' },
  ringTime: { v, of, seconds: 90 },
  preview: { v, of, ms: 5, size: [4, 3], album: [repeat(0x07, 8), 0, 2], image: repeat(0xff, 2) },
  forwarded: { v, of },
  notify: { v, of },
  clipboard: { v, of, crlf: 1, bom: 0 },
  seen: { v, upTo: [[of, repeat(0x04, 16), 7]] },
  whisper: { v, slots: repeat(0xaa, 64 * 113), sealed: repeat(0xff, 2) },
  grant: { v, slots: repeat(0xaa, 64 * 113), sealed: repeat(0xff, 2) },
  personGrant: { v, tag: repeat(0x05, 16), slot: repeat(0xaa, 113) },
  alias: { v, name: 'Ada' },
  name: { v, of, name: 'Ada' },
  device: { v, name: 'Kitchen' },
  program: { v, version: '1.0', abilities: ['a'] },
  picture: { v, image: repeat(0xff, 2) },
  push: { v, service: repeat(0x05, 8), version: 7, rules: repeat(0xff, 2), level: 'all' },
  pushRecords: { v, push: of },
  board: { v, update: repeat(0xff, 2) },
  folder: {
    v,
    definition: { name: 'Ada', nonce: repeat(0x04, 16) },
    copy: { number: 7, ms: 5, writes: on },
  },
  folderKept: { v, folder: of, on },
  parcel: { v, folder: of, root: repeat(0x02, 32), size: 5, batches: [of], to: [7] },
  folderBackup: { v, definition: { name: 'Ada', nonce: repeat(0x04, 16) }, on },
  backupParcel: { v, folder: of, name: of, secret: repeat(0x02, 32), hash: of, head: 5, size: 7 },
  parcelTaken: { v, of, copy: 7, files: 1, bytes: 5, misses: on },
  setting: { v, key: 'write', value: 'owners' },
  moved: { v, from: [of], to: [repeat(0x04, 16), 7] },
  report: { v, signer: of, records: [repeat(0x04, 16)] },
  ruling: { v, keeps: 1, logs: [[of, repeat(0x04, 16), 8, of]] },
  closed: { v, logs: [[repeat(0x04, 16), 8, of]] },
};

const [ID, OTHER, USER] = [1, 2, 3].map((byte) => toHex(repeat(byte, 32)));
const LOG = toHex(repeat(0x04, 16));
const VECTORS: Readonly<Record<SecondKind, string>> = {
  reply: `a3617601626f665820${ID}62746f5820${OTHER}`,
  edit: `a3617601626f665820${ID}64746578746974776f0a6c696e6573`,
  reaction: `a4617601626f665820${ID}626f6e0165656d6f6a696bf09f91a9e2808df09f9a80`,
  retract: `a2617601626f665820${ID}`,
  pin: `a3617601626f665820${ID}626f6e01`,
  important: `a3617601626f665820${ID}626f6e01`,
  confirm: `a3617601626f665820${ID}626f6e00`,
  mention: `a3617601626f665820${ID}657573657273815820${USER}`,
  acknowledge: `a2617601626f665820${ID}`,
  poll: `a3617601626f665820${ID}686d756c7469706c6501`,
  vote: `a3617601626f665820${ID}6763686f69636573820002`,
  pollEnd: `a2617601626f665820${ID}`,
  event: `a5617601626f665820${ID}647a6f6e65635554436573746172746a323032372d30332d3237657469746c656141`,
  eventDate: `a4617601626f665820${ID}64646174656a323032372d30332d32376963616e63656c6c656401`,
  eventAnswer: `a4617601626f665820${ID}64646174656a323032372d30332d323766616e73776572626e6f`,
  ring: `a3617601626f665820${ID}647374657065656e646564`,
  ringTime: `a3617601626f665820${ID}677365636f6e6473185a`,
  preview: `a6617601626d7305626f665820${ID}6473697a6582040365616c62756d8348${'07'.repeat(8)}000265696d61676542ffff`,
  forwarded: `a2617601626f665820${ID}`,
  notify: `a2617601626f665820${ID}`,
  clipboard: `a4617601626f665820${ID}63626f6d006463726c6601`,
  seen: `a2617601647570546f81835820${ID}50${LOG}07`,
  whisper: `a361760165736c6f7473591c40${'aa'.repeat(64 * 113)}667365616c656442ffff`,
  personGrant: `a36176016374616750${'05'.repeat(16)}64736c6f745871${'aa'.repeat(113)}`,
  grant: `a361760165736c6f7473591c40${'aa'.repeat(64 * 113)}667365616c656442ffff`,
  alias: 'a2617601646e616d6563416461',
  name: `a3617601626f665820${ID}646e616d6563416461`,
  device: `a2617601646e616d65674b69746368656e`,
  program: 'a36176016776657273696f6e63312e30696162696c6974696573816161',
  picture: 'a261760165696d61676542ffff',
  push: `a5617601656c6576656c63616c6c6572756c657342ffff677365727669636548${'05'.repeat(8)}6776657273696f6e07`,
  pushRecords: `a261760164707573685820${ID}`,
  board: 'a26176016675706461746542ffff',
  folder: `a361760164636f7079a3626d7305666e756d6265720766777269746573016a646566696e6974696f6ea2646e616d6563416461656e6f6e636550${LOG}`,
  folderKept: `a3617601626f6e0166666f6c6465725820${ID}`,
  parcel: `a661760162746f810764726f6f745820${OTHER}6473697a650566666f6c6465725820${ID}6762617463686573815820${ID}`,
  folderBackup: `a3617601626f6e016a646566696e6974696f6ea2646e616d6563416461656e6f6e636550${LOG}`,
  backupParcel: `a761760164686173685820${ID}646865616405646e616d655820${ID}6473697a650766666f6c6465725820${ID}667365637265745820${OTHER}`,
  parcelTaken: `a6617601626f665820${ID}64636f707907656279746573056566696c657301666d697373657301`,
  setting: `a3617601636b65796577726974656576616c7565666f776e657273`,
  moved: `a361760162746f8250${LOG}076466726f6d815820${ID}`,
  report: `a3617601667369676e65725820${ID}677265636f7264738150${LOG}`,
  ruling: `a3617601646c6f677381845820${ID}50${LOG}085820${ID}656b6565707301`,
  closed: `a2617601646c6f6773818350${LOG}085820${ID}`,
};

t.test(
  '[REC-7] the bodies of second logs equal their vectors, and have exact fields',
  async (t) => {
    for (const kind of Object.keys(secondBodySchemas) as SecondKind[]) {
      const body = encodeCbor(BODIES[kind]);
      t.equal(toHex(body), VECTORS[kind], kind);
      t.strictSame(decodeSecondBody(kind, body), { ok: true, value: { kind, ...BODIES[kind] } });
      t.notOk(decodeSecondBody(kind, encodeCbor({ ...BODIES[kind], more: 1 })).ok);
    }
  },
);

t.test('[REC-7] a later kind or body version is unknown, not malformed', async (t) => {
  const unknown = { ok: true, value: { kind: 'unknown' } };
  t.strictSame(decodeSecondBody('hologram', encodeCbor({ v: 1, light: 7 })), unknown);
  t.strictSame(decodeSecondBody('retract', encodeCbor({ v: 2, all: 1 })), unknown);
  t.strictSame(decodeSecondBody('toString', encodeCbor({ v: 1 })), unknown);
  t.notOk(decodeSecondBody('retract', encodeCbor({ of })).ok);
  t.notOk(decodeSecondBody('retract', new Uint8Array(RECORD_BODY_BYTES_MAX + 1)).ok);
  holdsForAll(
    t,
    fc.property(fc.constantFrom(...Object.keys(BODIES), 'later'), arb.upTo(200), (kind, bytes) => {
      decodeSecondBody(kind, bytes);
      return true;
    }),
  );
});

t.test('[REC-6] the header of a second log equals its vector', async (t) => {
  const header = {
    pool: repeat(0x01, 32),
    device: repeat(0x02, 32),
    incarnation: repeat(0x04, 16),
    seq: 0,
    previous: NO_RECORD,
    ms: 1_800_000_000_000,
    counter: 0,
    poolSeq: 3,
    poolHead: repeat(0x03, 32),
    kind: 'reaction',
    content: repeat(0x05, 32),
    flags: FLAG_SHOWN,
  };
  const bytes = new Uint8Array(encodeRecordHeader(header));
  const [zeros, content] = [toHex(NO_RECORD), toHex(header.content)];
  t.equal(
    toHex(bytes),
    `8d025820${ID}5820${OTHER}50${LOG}005820${zeros}1b000001a3185c500000035820${USER}68${'7265616374696f6e'}5820${content}01`,
  );
  t.equal(
    toHex(recordHash(bytes)),
    '17137ab4108e58828a3b8363bab3e416bd519abe46e7dfdbef1c7f0c7dfc73db',
  );
  const signed = joinRecord(bytes, repeat(0x06, 64));
  t.ok(isOfSecondLog(signed));
  t.strictSame(decodeAnyRecord(signed), {
    ok: true,
    value: { header, headerBytes: bytes, signature: repeat(0x06, 64) },
  });
  t.notOk(decodeRecord(signed).ok, 'a reader of first logs refuses it');
  const { flags: _flags, ...first } = header;
  const text = joinRecord(encodeRecordHeader({ ...first, kind: 'text' }), repeat(0x06, 64));
  t.notOk(isOfSecondLog(text));
  t.strictSame(decodeAnyRecord(text), decodeRecord(text));
});

t.test('[REC-6] the kind of a record in a second log is a line of 1 to 32 bytes', async (t) => {
  holdsForAll(
    t,
    fc.property(arb.recordHeader, arb.line(40), fc.maxSafeNat(), (header, kind, flags) => {
      const bytes = encodeRecordHeader({ ...header, kind, flags });
      const decoded = decodeAnyRecord(joinRecord(bytes, repeat(0x06, 64)));
      const isKind = kind !== '' && utf8(kind).length <= 32;
      return isKind
        ? decoded.ok && equalBytes(encodeRecordHeader(decoded.value.header), bytes)
        : !decoded.ok;
    }),
  );
});
