// The parts of the mailbox beside a real room, over a box of their own. So a test decides what is in the box, and when each step runs.

import { type Bytes, encodeCbor, toHex } from '@rockpool/protocol';
import type { MailboxItem, MailboxRequest, MailboxSlice } from '@rockpool/protocol/mailbox';
import { decoded, type KeyStatement, wrappedKeysSchema } from '../../../src/mailbox/forms.ts';
import { KeyRules } from '../../../src/mailbox/key-rules.ts';
import { createComponents } from '../../../src/mailbox/mail/components.ts';
import { namespacesOf } from '../../../src/mailbox/pool-namespaces.ts';
import { Scheduler } from '../../../src/mailbox/scheduler.ts';
import type { MailboxService } from '../../../src/mailbox/service.ts';
import { UploadCounts } from '../../../src/mailbox/upload-counts.ts';
import type { PoolInstance } from '../../../src/pool/pool-instance.ts';
import type { TestClient } from '../../../testing/test-client.ts';

export type Stored = MailboxItem & { readonly account: Bytes };

const streamOf = ({ account, kind, name }: Stored | MailboxSlice) =>
  toHex(encodeCbor([account, kind, name]));

/** It refuses nothing, and never drops. */
export class LocalNamespace {
  readonly items: Stored[] = [];
  readonly dropped: MailboxSlice[] = [];
  readonly switches: unknown[] = [];

  /** The parts of a device. They learn of new links as those of the engine do. */
  partsOf({ engine, openPool, world }: TestClient) {
    const account = openPool.self.user[1];
    const ask = async (_pool: unknown, name: string, request: object) =>
      this.#answer(name, request, account);
    const state = { mayEncrypt: true };
    const events = { mayEncrypt: () => state.mayEncrypt, onListed() {}, onSwitched() {} };
    const { clock } = engine.platform;
    const counts = { records: new UploadCounts(clock), files: new UploadCounts(clock) };
    const service = {
      ...{ engine, ask, offer: { fileBytesMax: 1e9 }, isUsable: true, hasReadChains: true },
      ...{ scheduler: new Scheduler(engine.openPools, engine.pools), countsOf: () => counts },
    };
    const components = createComponents(
      service as unknown as MailboxService,
      openPool,
      events,
      () => namespacesOf(openPool).backup.route,
    );
    openPool.events.on('membersChanged', () => components.keys.outdate());
    const done = <T>(work: Promise<T>) => world.time.settled(work);
    const read = async () => {
      await components.namespace.list();
      await components.keys.read();
      await components.index.update();
    };
    return { ...components, state, done, read: () => done(read()) };
  }

  ofKind(kind: Stored['kind']): readonly Stored[] {
    return this.items.filter((it) => it.kind === kind);
  }

  /** Whether the device has a grant of the key. */
  hasWrappedKey({ id }: { readonly id: Bytes }, device: string): boolean {
    return this.ofKind('key')
      .filter(({ name }) => toHex(name).startsWith(toHex(id)))
      .flatMap(({ data }) => decoded(data, wrappedKeysSchema)?.grants ?? [])
      .some(([short]) => device.startsWith(toHex(short)));
  }

  #answer(name: string, request: object, account: Bytes): object {
    const { items = [], parts = [] } = request as Partial<
      MailboxRequest<'put'> & MailboxRequest<'read'>
    >;
    this.items.push(...items.map((item) => ({ ...item, account })));
    if (name === 'drop') this.dropped.push(...parts);
    if (name === 'switch') this.switches.push(request);
    const byStream = Map.groupBy(this.items, streamOf);
    const streams = [...byStream.values()].map((all) => ({
      ...all[0],
      version: all.length,
      ranges: all.map(({ from, to }) => [from, to]),
    }));
    // The newest item of a range replaces the earlier ones.
    const found = parts.flatMap((part, place) => {
      const all = byStream.get(streamOf(part)) ?? [];
      const newest = new Map(all.map((it) => [it.from, [place, it.from, it.to, it.data]]));
      return [...newest.values()];
    });
    return { whole: 1, cursor: Uint8Array.of(1), streams, items: found };
  }
}

/** The statement of a key that this device would make now. */
export function statementOf(
  openPool: PoolInstance,
  more: Partial<KeyStatement> = {},
): KeyStatement {
  const { ref, self, head, deps } = openPool;
  return {
    ...{ v: 1, pool: ref[1], secret: new Uint8Array(32), user: self.user, device: self.device },
    ...{ head, ms: Math.floor(deps.session.nowMs()), before: head[0] + 1 },
    endings: new KeyRules(openPool).revocations,
    ...more,
  };
}
