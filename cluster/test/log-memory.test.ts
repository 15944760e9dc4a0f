import t from 'tap';
import { Log } from '../src/core/log.ts';
import {
  chainChecksum,
  chained,
  decodeLogEntries,
  encodeLogEntries,
} from '../src/format/log-entry.ts';

t.test('the log does not keep the buffer in which an entry has arrived', async (t) => {
  const configuration = { voters: ['a'], outgoing: [], learners: [] };
  const base = { index: 0, term: 0, checksum: 0, entryTimeMs: 0, configuration };
  const log = new Log(0, { base, entries: [] }, chainChecksum);
  const command = Uint8Array.of(1, 2, 3);
  const fields = { group: 0, term: 1, ruleVersion: 1, entryTimeMs: 0, tableEpoch: 0 };
  const sent = encodeLogEntries(chained(base, [{ ...fields, kind: 'command', command }]));
  const read = Buffer.alloc(65_536);
  read.set(sent);
  log.append(decodeLogEntries(read.subarray(0, sent.length))![0]!);
  const kept = log.slice(1, 1)[0]!.command;
  t.same([...kept], [...command]);
  t.equal(kept.buffer.byteLength, command.length);
});
