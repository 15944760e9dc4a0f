// A pool whose members run no engine: their chains are put into the fake cluster, and their messages into a store.

import {
  type Bytes,
  encodeCbor,
  encodeInviteLink,
  NO_RECORD,
  replayUser,
  toHex,
} from '@rockpool/protocol';
import { createTestPool, type TestPerson } from '@rockpool/protocol/testing';
import { logKeys } from '../src/base/store/row-keys.ts';
import { logKeyOf } from '../src/records/logs/device-log.ts';
import { INCARNATION_BYTES } from '../src/records/logs/stored-records.ts';
import type { TestWorld } from './test-client.ts';
import { writtenRecord } from './written-history.ts';

/** `invites` are the fragments of two links, with each of which `uses` engines can join. */
export function writtenPool({ cluster, time }: TestWorld, people: readonly TestPerson[], uses = 1) {
  const [owner, ...others] = people;
  if (owner === undefined) throw new Error('a pool needs an owner');
  const chain = createTestPool(owner, { nowMs: time.nowMs() });
  for (const person of others) chain.admit(person, owner);
  const invite = () => {
    const { key, envelope } = chain.invite(owner, { uses });
    chain.append(envelope, owner);
    const { d = '' } = key.privateKey.export({ format: 'jwk' });
    const priv = new Uint8Array(Buffer.from(d, 'base64url'));
    return encodeInviteLink({ v: 1, realm: cluster.realm, pool: chain.ref, priv, pub: key.point });
  };
  const invites = [invite(), invite()] as const;
  for (const { ref, links } of people) {
    const replayed = replayUser(links);
    if (!replayed.ok) throw new Error(replayed.detail);
    const states = [...replayed.value.states];
    cluster.users.set(toHex(ref[1]), { ref, links: [...links], states });
  }
  const { ref, state } = chain;
  cluster.pools.set(toHex(ref[1]), { ref, links: [...chain.links], states: [state] });

  /**
   * The rows of signed messages `message 0` to `message <count - 1>`, one per millisecond until now, as the first release
   * stores them. `authorOf` chooses among the people; they take turns by default.
   */
  function* messages(
    count: number,
    authorOf = (at: number) => at % people.length,
  ): Iterable<readonly [string, Bytes]> {
    const incarnation = new Uint8Array(INCARNATION_BYTES);
    const inPool = { pool: ref[1], poolSeq: state.seq, poolHead: state.head, incarnation };
    const keys = logKeys(ref[1], 'first');
    const logs = people.map(({ device }) => ({ device, seq: 0, previous: NO_RECORD }));
    const startMs = time.nowMs() - count;
    for (let at = 0; at < count; at++) {
      const log = logs[authorOf(at)];
      if (log === undefined) throw new Error('there is no such author');
      const { device, seq, previous } = log;
      const place = { ...inPool, device: device.id, seq, previous, ms: startMs + at, counter: 0 };
      const sign = (_: Bytes, message: Bytes) => device.sign(message);
      const { id, wire } = writtenRecord(
        { ...place, kind: 'text' },
        { text: `message ${at}` },
        sign,
      );
      Object.assign(log, { seq: seq + 1, previous: id });
      yield [keys.record(logKeyOf(device.id, incarnation), seq), encodeCbor(wire)];
    }
  }
  return { ref, invites, messages };
}
