// What the mailbox's tests share: a stand-in for a node's tickets, and a device that speaks HTTP.

import { randomBytes, sign } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  decodeCbor,
  decodeKnownFields,
  encodeCbor,
  type Schema,
  toBase64url,
} from '@rockpool/protocol';
import { MAILBOX_ANSWER_BYTES_MAX } from '@rockpool/protocol/limits';
import {
  encodeMailboxTicket,
  MAILBOX_REQUESTS,
  type MailboxAnswer,
  type MailboxItem,
  type MailboxRequest,
  type MailboxRequestName,
  type MailboxSlice,
  type MailboxTicket,
} from '@rockpool/protocol/mailbox';
import type { Test } from 'tap';
import { MAILBOX_OPTIONS, readMailboxSettings } from '../../src/mailbox/settings.ts';
import { type MailboxOptions, startMailbox } from '../../src/mailbox/start-mailbox.ts';
import {
  type Heartbeat,
  heartbeatSchema,
  mailboxToken,
} from '../../src/node-messages/mailbox-heartbeat.ts';
import { deriveKeyPair } from '../../src/push/seals.ts';

export const id = (number: number) => new Uint8Array(32).fill(number);
export const DAY_MS = 24 * 3600 * 1000;

export function item(from: number, to: number, more: Partial<MailboxItem> = {}): MailboxItem {
  const data = Uint8Array.of(from % 256, to % 256);
  return { kind: 'records', name: Uint8Array.of(1), from, to, lifeMs: DAY_MS, data, ...more };
}

export function part(user: number, more: Partial<MailboxSlice> = {}): MailboxSlice {
  return { account: id(user), kind: 'records', name: Uint8Array.of(1), from: 0, to: 1e9, ...more };
}

export class KeyServer {
  asked = 0;
  isDown = false;
  /** Further fields of each answer, such as those for a heartbeat. */
  more = {};
  /** The newest heartbeat from each address. */
  readonly beats = new Map<string, Heartbeat>();
  #key = deriveKeyPair(randomBytes(32), 'ticket');
  readonly #server = createServer((request, response) => {
    this.asked += 1;
    request.on('data', (bytes) => {
      const beat = decodeKnownFields(bytes, heartbeatSchema, Infinity);
      if (beat.ok) this.beats.set(beat.value.address, beat.value);
    });
    if (this.isDown) response.writeHead(503).end();
    else response.end(encodeCbor({ v: 1, key: this.#key.point, ...this.more }));
  });

  static async start(t: Test): Promise<KeyServer> {
    const made = new KeyServer();
    await once(made.#server.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => void made.#server.close().closeAllConnections());
    return made;
  }

  get origin(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  changeKey(): void {
    this.#key = deriveKeyPair(randomBytes(32), 'ticket');
  }

  /** User 1 is the owner. */
  ticket(user: number, more: Partial<MailboxTicket> = {}): Uint8Array {
    const key = { key: this.#key.jwk, format: 'jwk', dsaEncoding: 'ieee-p1363' } as const;
    const who = { pool: id(100), user: id(user), device: id(user + 50) };
    const expiry = Date.now() + 600_000;
    const ticket = { v: 1, ...who, owner: user === 1 ? 1 : 0, expiry, ...more } as const;
    return encodeMailboxTicket(ticket, (message) => sign('sha256', message, key));
  }
}

export class Caller {
  readonly ticket: Uint8Array;
  readonly #origin: string;

  constructor(origin: string, ticket: Uint8Array) {
    this.#origin = origin;
    this.ticket = ticket;
  }

  get headers() {
    const authorization = `Ticket ${toBase64url(this.ticket)}`;
    return { authorization, 'content-type': 'application/cbor' };
  }

  post(name: string, body: object): Promise<Response> {
    const bytes = body instanceof Uint8Array ? body : encodeCbor({ v: 1, ...body });
    const request = { method: 'POST', headers: this.headers, body: new Uint8Array(bytes) };
    return fetch(`${this.#origin}/mailbox/${name}`, request);
  }

  async status(name: string, body: object = {}): Promise<number> {
    const answer = await this.post(name, body);
    await answer.arrayBuffer();
    return answer.status;
  }

  /** Rejects unless the answer is a success that matches the schema that devices accept. */
  async ask<Name extends MailboxRequestName>(name: Name, body: Omit<MailboxRequest<Name>, 'v'>) {
    const answer = await this.post(name, body);
    const schema = MAILBOX_REQUESTS[name].answer as Schema<MailboxAnswer<Name>>;
    const bytes = new Uint8Array(await answer.arrayBuffer());
    const read = decodeCbor(bytes, schema, MAILBOX_ANSWER_BYTES_MAX);
    if (!read.ok) throw new Error(`${name}: ${answer.status} ${read.detail}`);
    return read.value;
  }
}

/** A mailbox in this process. */
export async function testMailbox(t: Test, more: Partial<MailboxOptions> = {}) {
  const node = await KeyServer.start(t);
  const logged: string[] = [];
  const given = { address: MAILBOX_OPTIONS.address.default, port: '0', 'metrics-port': '0' };
  const settings = readMailboxSettings(
    { ...given, 'trusted-proxies': 'loopback', data: t.testdir(), nodes: node.origin },
    { ROCKPOOL_LOG_LEVEL: 'trace', ROCKPOOL_MAILBOX_FREE_MIN: '0' },
  );
  const options = { ...settings, logSink: (line: string) => void logged.push(line), ...more };
  const mailbox = await startMailbox(options);
  t.teardown(mailbox.stop);
  const origin = `http://127.0.0.1:${mailbox.port}`;
  const as = (user: number, ticket: Partial<MailboxTicket> = {}) =>
    new Caller(origin, node.ticket(user, ticket));
  return { node, origin, as, logged, stop: mailbox.stop, options };
}

/** Both thresholds of free space at once. */
export function needing(freeBytes: number) {
  return { files: freeBytes, all: freeBytes };
}

/** The settings of nodes that have a secret, and the headers with which their mailbox asks them. */
export function sharedSecret(t: Test) {
  const [dir, secret] = [mkdtempSync(join(tmpdir(), 'rockpool-secret-')), 's'.repeat(32)];
  t.teardown(() => rmSync(dir, { recursive: true }));
  writeFileSync(join(dir, 'secret'), secret);
  const headers = { authorization: mailboxToken(secret), 'content-type': 'application/cbor' };
  return { secret, headers, settings: { ROCKPOOL_CLUSTER_SECRET_FILE: join(dir, 'secret') } };
}
