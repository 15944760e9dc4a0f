// Devices that put and drop mail and backups through any machine, and the ledger of what they were told. Their tickets are signed
// here: each mailbox takes the key of this test for that of a node.
import assert from 'node:assert/strict';
import { randomBytes, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@rockpool/cluster/testing';
import { decodeCbor, encodeCbor, type Schema, toBase64url } from '@rockpool/protocol';
import {
  BACKUP_REQUESTS,
  encodeMailboxTicket,
  MAILBOX_KEY_PATH,
  MAILBOX_REQUESTS,
  type MailboxAnswer,
} from '@rockpool/protocol/mailbox';
import { deriveKeyPair } from '../../../server/src/push/seals.ts';
import type { Machine, Machines } from './machines.ts';

const ID = new Uint8Array(32).fill(1);
const KEPT_MAX = 200;
const PAUSE_MS = 100;
const TIMEOUT_MS = 20_000;
const READ_AT_ONCE = 8;

const BOXES = ['mailbox', 'mailbox/backup'] as const;
type Box = (typeof BOXES)[number];

interface Entry {
  readonly box: Box;
  readonly kind: 'records' | 'file';
  readonly name: Uint8Array;
  readonly data: Uint8Array;
  /** Undefined while a request for it is open, or has failed. */
  isThere: boolean | undefined;
}

export class Devices {
  acknowledged = 0;
  readonly #machines: Machines;
  readonly #random: Random;
  readonly #entries: Entry[] = [];
  readonly #key = deriveKeyPair(randomBytes(32), 'ticket');
  readonly #server = createServer(({ url }, response) => {
    if (url === MAILBOX_KEY_PATH) response.end(encodeCbor({ v: 1, key: this.#key.point }));
    else response.writeHead(503).end();
  });

  constructor(machines: Machines, random: Random) {
    this.#machines = machines;
    this.#random = random;
    this.#server.listen(machines.keySocket);
  }

  /** Each machine has a device that writes there, as long as the work takes. */
  async writeDuring(work: () => Promise<unknown>): Promise<void> {
    let isDone = false;
    const write = async (place: number) => {
      for (; !isDone; await sleep(PAUSE_MS)) await this.#change(this.#machines.members[place]!);
    };
    const writers = [0, 1, 2].map(write);
    await work().finally(() => {
      isDone = true;
      return Promise.all(writers);
    });
  }

  /** Resolves to whether it was acknowledged. With `lastByte`, the request is not complete before that. */
  put(machine: Machine, box: Box, lastByte?: Promise<unknown>): Promise<boolean> {
    const kind = this.#random.pick(['records', 'file'] as const);
    const data = randomBytes(kind === 'file' ? this.#random.between(1, 100_000) : 200);
    const entry: Entry = { box, kind, name: randomBytes(16), data, isThere: undefined };
    this.#entries.push(entry);
    const life = box === 'mailbox' && { lifeMs: 86_400_000 };
    const items = [{ kind, name: entry.name, from: 0, to: 1, data, ...life }];
    return this.#note(entry, true, this.#ask(machine, `${box}/put`, { items }, lastByte));
  }

  /** Changes the mail without an entry in the ledger. */
  async touch(machine: Machine): Promise<void> {
    await this.put(machine, 'mailbox');
    this.#entries.pop();
  }

  /** Throws unless the mailbox has all that was put, with its bytes, and nothing that was dropped. */
  async check(machine: Machine): Promise<void> {
    for (const box of BOXES) {
      const shapes = box === 'mailbox' ? MAILBOX_REQUESTS : BACKUP_REQUESTS;
      const ask = async <Name extends 'look' | 'read'>(name: Name, fields: object) => {
        const body = (await this.#ask(machine, `${box}/${name}`, fields)) ?? Buffer.of();
        const read = decodeCbor(body, shapes[name].answer as Schema<MailboxAnswer<Name>>, Infinity);
        return read.ok ? read.value : assert.fail(`${box}/${name} is refused`);
      };
      const asked = box === 'mailbox' ? {} : { kinds: ['records', 'file'] };
      let page = await ask('look', asked);
      const streams = [...page.streams];
      while ('more' in page) {
        page = await ask('look', { ...asked, cursor: page.cursor });
        streams.push(...page.streams);
      }
      const listed = new Set(streams.map(({ name }) => toBase64url(name)));
      const known = this.#entries.filter((it) => it.box === box && it.isThere !== undefined);
      const wrong = known.filter(({ name, isThere }) => listed.has(toBase64url(name)) !== isThere);
      const lost = wrong.filter(({ isThere }) => isThere).length;
      const said = `the ledger differs: ${box} has lost ${lost} puts and ${wrong.length - lost} drops`;
      assert.equal(wrong.length, 0, said);
      const kept = known.filter(({ isThere }) => isThere);
      for (let at = 0; at < kept.length; at += READ_AT_ONCE) {
        const some = kept.slice(at, at + READ_AT_ONCE);
        const { items } = await ask('read', { parts: some.map(partOf) });
        assert.deepEqual(
          items.map(([, , , data]) => Buffer.from(data)),
          some.map(({ data }) => data),
        );
      }
    }
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections();
  }

  #change(machine: Machine): Promise<boolean> {
    const kept = this.#entries.filter(({ isThere }) => isThere);
    if (!this.#random.chance(Math.min(0.6, kept.length / KEPT_MAX / 2)))
      return this.put(machine, this.#random.pick(BOXES));
    const entry = this.#random.pick(kept);
    entry.isThere = undefined;
    return this.#note(
      entry,
      false,
      this.#ask(machine, `${entry.box}/drop`, { parts: [partOf(entry)] }),
    );
  }

  async #note(entry: Entry, isThere: boolean, answer: Promise<unknown>): Promise<boolean> {
    if ((await answer) === undefined) return false;
    entry.isThere = isThere;
    this.acknowledged += 1;
    return true;
  }

  /** Undefined unless it is answered with 200. */
  async #ask({ proxy }: Machine, path: string, fields: object, lastByte?: Promise<unknown>) {
    const key = { key: this.#key.jwk, format: 'jwk', dsaEncoding: 'ieee-p1363' } as const;
    const who = { pool: ID, user: ID, device: ID, owner: 1, expiry: Date.now() + 600_000 } as const;
    const ticket = encodeMailboxTicket({ v: 1, ...who }, (message) => sign('sha256', message, key));
    const body = encodeCbor({ v: 1, ...fields });
    const headers = {
      authorization: `Ticket ${toBase64url(ticket)}`,
      'content-type': 'application/cbor',
      'content-length': body.length,
    };
    const sent = request({
      socketPath: proxy,
      path: `/${path}`,
      method: 'POST',
      headers,
      agent: false,
    });
    const answer = once(sent, 'response').then(async ([response]) =>
      response.statusCode === 200 ? await buffer(response) : void response.resume(),
    );
    const outcome = answer.catch(() => undefined);
    sent.on('error', () => {
      // A request that has failed is not acknowledged, which `outcome` says.
    });
    let at = 0;
    // A byte now and then keeps the connection open.
    if (lastByte)
      do sent.write(body.subarray(at, ++at));
      while (!(await Promise.race([lastByte.then(() => true), sleep(5_000, false)])));
    sent.setTimeout(TIMEOUT_MS, () => sent.destroy()).end(body.subarray(at));
    return outcome;
  }
}

function partOf({ kind, name }: Entry) {
  return { account: ID, kind, name, from: 0, to: 1 };
}
