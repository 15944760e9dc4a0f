// Finds each kind of record and each prefix of rows in the source, and demands a sample of it.
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { decodeAnyRecord, decodeCbor, wireRecordSchema } from '@rockpool/protocol';
import { decodeStoredValue, openLevelStore } from '@rockpool/storage';
import t from 'tap';
import { logKeys, rowKeys } from '../../clients/core/src/base/store/row-keys.ts';
import { ROW_KIND } from '../../clients/desktop/src/platform/adapters/store.ts';
import { RECORD_KINDS } from '../../protocol/src/records/record.ts';
import { SECOND_KINDS } from '../../protocol/src/records/second-bodies.ts';
import { KEY_PREFIXES } from '../../server/src/directory/keys.ts';
import { rareSamples } from '../kit/released/rare-forms.ts';
import { ReleasedData } from '../kit/released/released-data.ts';

const CLONE = join(import.meta.dirname, '..', '..');
const REMEDY = 'has a sample; e2e/released/README.md says how to add one';
const WITHOUT_SAMPLE = [
  // Nothing writes these. A store without a version has version 1, and the others belong to one of the two logs.
  ...['storeVersion', 'note', 'names2'],
  // Only the first release wrote these, and its data lacks them.
  ...['tree', 'names'],
  // These texts only look like keys.
  ...['user', 'rockpool/desktop'],
];
const USES_STORE = /\b(store|writer|rows)\.(get|list|put|write)/;
/** A text that begins with words and a slash, or the value of a constant for one row. */
const KEY_IN_SOURCE = /(?<!from )['`]([a-z][\w-]*\/\w*)|ROW = '(\w+)'/g;

const sampled = new Set<string>();
const lacking = (what: string, names: readonly string[]) =>
  [...new Set(names)].filter((name) => !sampled.has(`${what} ${name}`));
const sourceOf = (path: string) => readFileSync(join(CLONE, path), 'utf8');

function addDeviceRow(key: string, row: Uint8Array): void {
  const [first, second, third, fourth] = key.split('/');
  sampled.add(`row ${first}`).add(`row ${first}/${second}`);
  if (first === 'shared-folder') sampled.add(`row ${third}`);
  if (first === 'shared-folder' && third === 'p') sampled.add(`row ${fourth}`);
  const wire = decodeCbor(row, wireRecordSchema, row.length);
  const record = wire.ok && wire.value.body ? decodeAnyRecord(wire.value.record) : undefined;
  if (record?.ok) sampled.add(`record ${record.value.header.kind}`);
}

const copies = t.testdir(Object.fromEntries(ReleasedData.commits().map((it) => [it, {}])));
for (const commit of ReleasedData.commits())
  await ReleasedData.unpack(commit, join(copies, commit));
for (const path of globSync('*/{agent,cluster,more}/**/CURRENT', { cwd: copies })) {
  const store = await openLevelStore(join(copies, dirname(path)), (code) => new Error(code));
  const cursor = store.cursor({ from: Uint8Array.of(0), to: Uint8Array.of(0xff) });
  for (let rows = await cursor.next(1_000); rows.length > 0; rows = await cursor.next(1_000)) {
    for (const [key, value] of rows) {
      const [text, row] = [Buffer.from(key).toString('latin1'), decodeStoredValue(key, value)];
      if (path.includes('mailbox')) sampled.add(`mailbox ${text[0]}`);
      else if (/agent|keeper/.test(path)) {
        if (key[0] === ROW_KIND.engine && row.ok)
          addDeviceRow(text.slice(1), new Uint8Array(row.payload));
      }
      // [STO-2]: the key of the directory follows the kind, the group, and the slot if there is one.
      else if (key[0] === 0x20) sampled.add(`directory ${text[7]}`);
      else if (key[0] === 0x21) sampled.add(`directory ${text[5]}`);
    }
  }
  await cursor.close();
  await store.close();
}
for (const [, { devices, later, directory, standby, restoredRows }] of rareSamples()) {
  for (const key of Object.keys(restoredRows ?? {}))
    sampled.add(`directory ${Buffer.from(key, 'hex')}`);
  for (const key of Object.keys(standby?.rows ?? {}))
    sampled.add(`mailbox ${Buffer.from(key.slice(0, 2), 'hex')}`);
  for (const [, key = ''] of directory?.rows.map((line) => line.split(' ')) ?? [])
    sampled.add(`directory ${Buffer.from(key.slice(0, 2), 'hex')}`);
  for (const { rows } of Object.values({ ...devices, ...later })) {
    for (const [key, row] of Object.entries(rows))
      addDeviceRow(key, new Uint8Array(Buffer.from(row, 'hex')));
  }
}

t.test(`each kind of record ${REMEDY}`, async (t) => {
  t.strictSame(lacking('record', [...RECORD_KINDS, ...SECOND_KINDS.keys()]), []);
});

t.test(`each prefix of a device's rows ${REMEDY}`, async (t) => {
  const id = new Uint8Array(32);
  const ofEngine = [rowKeys, logKeys(id, 'first'), logKeys(id, 'second')]
    .flatMap((keys) => Object.values(keys))
    .map((key) => (typeof key === 'string' ? key : key(id, id, 0)).split('/')[0]);
  const ofFeatures = globSync('clients/{core,desktop}/src/**/*.ts', { cwd: CLONE })
    .map((path) => sourceOf(path).replace(/^\s*(\/\/|\/?\*).*/gm, ''))
    .filter((source) => USES_STORE.test(source))
    .flatMap((source) => [...source.matchAll(KEY_IN_SOURCE)])
    .map(([, prefix, row = '']) => prefix?.replace(/\/$/, '') ?? row);
  for (const known of ['mailboxLeft', 'agent/events', 'h', 'generation'])
    t.ok(ofFeatures.includes(known), `the search finds ${known}`);
  t.strictSame(lacking('row', [...ofEngine, ...ofFeatures]).sort(), WITHOUT_SAMPLE.toSorted());
});

t.test(`each prefix of the servers' rows ${REMEDY}`, async (t) => {
  const letters = Object.values(KEY_PREFIXES).map((byte) => String.fromCharCode(byte));
  t.strictSame(lacking('directory', letters), []);
  const tables = sourceOf('server/src/mailbox/rows.ts').match(/(?<=')\w(?=')/g) ?? [];
  t.ok(tables.length > 0);
  t.strictSame(lacking('mailbox', tables), []);
});
