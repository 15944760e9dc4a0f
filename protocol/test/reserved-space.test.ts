import t from 'tap';
import {
  CHAIN_BYTES_MAX,
  CHAIN_ENTRIES_MAX,
  CHAIN_RESERVED_BYTES,
  CHAIN_RESERVED_ENTRIES,
  checkReservedSpace,
  validatePoolChainEntry,
  validateUserChainEntry,
} from '../src/index.ts';
import { createTestPerson, createTestPool } from '../testing/index.ts';

const NOW = 1_800_000_000_000;

t.test('[USR-14] the end of a chain is left for entries that take something back', async (t) => {
  const anna = createTestPerson({ nowMs: NOW });
  const pool = createTestPool(anna, { nowMs: NOW });
  const lastSeq = CHAIN_ENTRIES_MAX - CHAIN_RESERVED_ENTRIES;
  const lastByte = CHAIN_BYTES_MAX - CHAIN_RESERVED_BYTES;
  const user = (envelope: Uint8Array, place: object) => {
    const checked = validateUserChainEntry(anna.state, envelope, NOW);
    if (!checked.ok) throw new Error(checked.code);
    const { state } = checked.value;
    return checkReservedSpace({ ...checked.value, state: { ...state, ...place } })?.code;
  };
  const add = anna.deviceAdd().envelope;
  t.equal(user(add, { seq: lastSeq, chainBytes: lastByte }), undefined);
  t.equal(user(add, { seq: lastSeq + 1 }), 'CHAIN_QUOTA');
  t.equal(user(add, { chainBytes: lastByte + 1 }), 'CHAIN_QUOTA');
  const full = { seq: CHAIN_ENTRIES_MAX };
  t.equal(user(anna.change({ devices: [anna.device.id] }), full), undefined);
  t.equal(user(anna.change({ recovery: new Uint8Array(32) }), full), 'CHAIN_QUOTA');
  const invited = validatePoolChainEntry(pool.state, pool.invite(anna).envelope, NOW, anna.state);
  if (!invited.ok) throw new Error(invited.code);
  const state = { ...invited.value.state, ...full };
  t.equal(checkReservedSpace({ ...invited.value, state })?.code, 'CHAIN_QUOTA');
});
