// [BOX-1] Signs mailbox tickets on a node, and serves their public key. The issuer never talks to the mailbox.

import { createPrivateKey, type KeyObject, sign } from 'node:crypto';
import {
  accept,
  type Bytes,
  type DeviceEntry,
  equalRefs,
  type Ref,
  type Result,
  refuse,
  toHex,
} from '@rockpool/protocol';
import { MAILBOX_TICKET_LIFE_MS } from '@rockpool/protocol/limits';
import {
  encodeMailboxTicket,
  hashOfPools,
  MAILBOX_KEY_PATH,
  MAILBOX_PATH,
  type MailboxTicket,
} from '@rockpool/protocol/mailbox';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { CommandContext } from '../commands/command-context.ts';
import { sendError } from '../http/error-answer.ts';
import { sendCbor } from '../push/cbor-routes.ts';
import type { PushSecret } from '../push/push-secret.ts';
import { deriveKeyPair } from '../push/seals.ts';

interface Asker {
  readonly user: Ref;
  readonly entry: Pick<DeviceEntry, 'id' | 'capability'>;
}

interface TicketKey {
  readonly secret: Bytes;
  readonly point: Bytes;
  readonly key: KeyObject;
}

export class TicketIssuer {
  readonly #commands: CommandContext;
  readonly #secret: PushSecret;
  #last: TicketKey | undefined;

  constructor(commands: CommandContext, secret: PushSecret) {
    this.#commands = commands;
    this.#secret = secret;
  }

  /** Issues a ticket for each pool. The ticket is empty for a pool of which the user is not a member. */
  async issue(asker: Asker | undefined, pools: readonly Ref[]): Promise<Result<readonly Bytes[]>> {
    const checked = await this.#check(asker, pools);
    if (!checked.ok) return checked;
    const { roles, ticketFor } = checked.value;
    const tickets = pools.map(([, pool], place) => {
      if (roles[place] === undefined) return new Uint8Array();
      return ticketFor({ pool, owner: roles[place] === 'owner' ? 1 : 0 });
    });
    return accept(tickets);
  }

  /**
   * Issues one ticket for a list of pools. `without` has the indexes of the pools that are left out because the user is
   * not a member.
   */
  async issueForList(asker: Asker | undefined, pools: readonly Ref[]) {
    const checked = await this.#check(asker, pools);
    if (!checked.ok) return checked;
    const { roles, ticketFor } = checked.value;
    const pool = hashOfPools(pools.filter((_, at) => roles[at]).map(([, id]) => id));
    const without = [...pools.keys()].filter((at) => !roles[at]);
    return accept({ ticket: ticketFor({ pool, owner: 0, list: 1 }), without });
  }

  async #check(asker: Asker | undefined, pools: readonly Ref[]) {
    if (asker?.entry.capability !== 'full')
      return refuse('CHAIN_AUTHORITY', 'a temporary device gets no tickets');
    const [user, device] = [asker.user, asker.entry.id];
    const key = (await this.#key())?.key;
    if (key === undefined) return refuse('CLUSTER_UNAVAILABLE', 'this node has no ticket key yet');
    const signed = (message: Bytes) => sign('sha256', message, { key, dsaEncoding: 'ieee-p1363' });
    const roles = await Promise.all(pools.map((pool) => this.#roleIn(pool, user)));
    const expiry = Math.floor(this.#commands.nowMs()) + MAILBOX_TICKET_LIFE_MS;
    const ticketFor = (rights: Pick<MailboxTicket, 'pool' | 'owner' | 'list'>) =>
      encodeMailboxTicket({ v: 1, user: user[1], device, expiry, ...rights }, signed);
    return accept({ roles, ticketFor });
  }

  addRoutes(app: FastifyInstance): void {
    app.get(MAILBOX_KEY_PATH, async (_request, reply) => {
      const key = (await this.#key())?.point;
      return key === undefined ? sendError(reply, 'CLUSTER_UNAVAILABLE') : sendCbor(reply, { key });
    });
    // A node gets these paths only if the cluster has no mailbox, and would otherwise answer them with the web page.
    // The status is 204 because every page makes this request, and browsers would log a 404 as an error.
    app.get(MAILBOX_PATH, async (_request, reply) =>
      reply.code(204).header('cache-control', 'no-store').send(),
    );
    const none = async (_request: FastifyRequest, reply: FastifyReply) =>
      reply.code(404).send('This cluster has no mailbox.\n');
    // As an `onRequest` hook, the handler answers before the body is read. Reading the body would cause a refusal with
    // another status.
    app.all(`${MAILBOX_PATH}/*`, { onRequest: none }, none);
  }

  async #roleIn(pool: Ref, user: Ref): Promise<'owner' | 'member' | undefined> {
    if (equalRefs(pool, user)) return 'owner';
    const { view } = this.#commands;
    const isMember = async () => (await view.poolMembers(pool))?.has(toHex(user[1])) === true;
    // The user may have joined through another node a moment ago.
    if (!(await isMember())) await view.catchUp(pool);
    if (!(await isMember())) return undefined;
    const listed = (await view.pool(pool))?.members.find((member) => equalRefs(member.user, user));
    // [DIR-33] After a cluster restore, a member whose lost join has been sent in but not yet appended has no role.
    return listed?.role ?? 'member';
  }

  async #key(): Promise<TicketKey | undefined> {
    const secret = await this.#secret.get();
    if (secret === undefined) return undefined;
    if (secret !== this.#last?.secret) {
      const { point, jwk } = deriveKeyPair(secret, 'ticket');
      this.#last = { secret, point, key: createPrivateKey({ key: jwk, format: 'jwk' }) };
    }
    return this.#last;
  }
}
