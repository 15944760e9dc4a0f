// Serves /notify on a node, where a member's device asks to wake other devices of its pool
// (docs/internals/protocol/push.md).

import {
  type Bytes,
  CLOCK_SKEW_MAX_MS,
  concatBytes,
  type ErrorCode,
  equalBytes,
  equalRefs,
  findDevice,
  isDeviceActive,
  type Ref,
  sha256Bytes,
  toHex,
  utf8,
} from '@rockpool/protocol';
import {
  decodePushPart,
  IGNORED_ID_BYTES,
  isQuiet,
  NOTIFY_PATH,
  type NotifyRequest,
  notifyRequestSchema,
  notifySignInput,
  PUSH_HOLD_MAX_MS,
  type Push,
  type PushRules,
  pushAddressSchema,
  pushEncryptionInfo,
  pushRulesSchema,
} from '@rockpool/protocol/push';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { CommandContext } from '../commands/command-context.ts';
import type { Config } from '../config.ts';
import { decodeEvent } from '../directory/events.ts';
import { sendError } from '../http/error-answer.ts';
import { addressKey, type RateLimits } from '../limits/rate-limits.ts';
import { defaultContact } from '../push-services.ts';
import { acceptOnlyCbor, readBody, sendCbor, WITH_BODY } from './cbor-routes.ts';
import { DelayedPushes } from './delayed-pushes.ts';
import { Forwarder, type PushOutcome } from './forwarder.ts';
import type { PushKeys, PushSecret } from './push-secret.ts';
import { decrypt, deriveKeyPair } from './seals.ts';
import { type Message, ownSigner, type Signer, serviceSigner } from './signers.ts';

const DUMMY_KEY_PAIR = deriveKeyPair(new Uint8Array(32), 'seal');

export interface NotifyRouteOptions {
  readonly config: Config;
  readonly commands: CommandContext;
  readonly limits: RateLimits;
  readonly pushSecret: PushSecret;
  readonly addressOf: (request: FastifyRequest) => string;
  /** `unwanted` means that the push came in quiet hours, from an ignored person, or for a device that is not in the pool. */
  readonly counted: (outcome: PushOutcome | 'unwanted') => void;
}

interface Keys extends PushKeys {
  readonly signer: Signer;
}

interface Deps extends NotifyRouteOptions {
  readonly keys: Keys;
  readonly forwarder: Forwarder;
  readonly delayed: DelayedPushes;
  readonly log: FastifyInstance['log'];
}

export async function notifyRoute(app: FastifyInstance, options: NotifyRouteOptions) {
  const { config, commands, limits, pushSecret, addressOf } = options;
  const { services, notifyService, contact = defaultContact(config.publicOrigin) } = config.push;
  const forwarder = new Forwarder({ services, limits, log: app.log });
  const isOff = () => services.length === 0;
  let last: Keys | undefined;
  const currentKeys = async () => {
    const keys = await pushSecret.pushKeys();
    if (keys === undefined) return undefined;
    if (keys.vapid === last?.vapid) return last;
    const signer =
      notifyService === undefined ? ownSigner(keys.vapid, contact) : serviceSigner(notifyService);
    last = { ...keys, signer };
    return last;
  };

  const delayed = new DelayedPushes();
  commands.cluster.onEvent(({ event: bytes }) => {
    const event = decodeEvent(bytes);
    if (event.ok && event.value.event === 'poolChanged' && event.value.joined !== undefined)
      delayed.onJoined(toHex(event.value.pool[1]));
  });
  app.addHook('onClose', () => delayed.drain());

  acceptOnlyCbor(app);
  app.addHook('onRequest', async (request, reply) => {
    const waitMs = await limits.consume('notifyAddresses', addressKey(addressOf(request)));
    if (waitMs !== undefined) await sendError(reply, 'LIMIT_RATE');
  });
  app.get(NOTIFY_PATH, async (_request, reply) => {
    if (isOff()) return sendCbor(reply, {});
    const keys = await currentKeys();
    const vapid = await keys?.signer.key();
    if (keys === undefined || vapid === undefined) return sendError(reply, 'CLUSTER_UNAVAILABLE');
    return sendCbor(reply, {
      vapid,
      seal: keys.seal.point,
      holder: commands.cluster.identity.name,
    });
  });
  const post = async (http: FastifyRequest, reply: FastifyReply) => {
    const read = readBody(http, notifyRequestSchema);
    if (!read.ok) return sendError(reply, read.code);
    const request = read.value;
    const refusal = await refusalOf(request, options);
    if (refusal !== undefined) return sendError(reply, refusal);
    if (isOff()) return sendCbor(reply, { gone: [] });
    const keys = await currentKeys();
    if (keys === undefined) return sendError(reply, 'CLUSTER_UNAVAILABLE');
    const deps = { ...options, keys, forwarder, delayed, log: app.log };
    for (const device of request.cancels ?? []) delayed.cancel(keyOf(request, device));
    const isAlive = await Promise.all(
      request.pushes.map((push) => decryptAndSchedulePush(push, request, deps)),
    );
    const gone = isAlive.flatMap((alive, place) => (alive ? [] : [place]));
    const hasEnded = request.endpoint !== undefined && forwarder.isGone(request.endpoint);
    return sendCbor(reply, { gone, ...(hasEnded && { hasEnded: 1 }) });
  };
  for (const path of [NOTIFY_PATH, `/n/:name${NOTIFY_PATH}`]) app.post(path, WITH_BODY, post);
}

async function refusalOf(
  request: NotifyRequest,
  { commands, limits }: NotifyRouteOptions,
): Promise<ErrorCode | undefined> {
  const { view, verify, realm, nowMs } = commands;
  const message = notifySignInput(realm, request);
  const isProven = async () => {
    const state = await view.connectingUser(request.user);
    const entry = state && findDevice(state, request.device);
    // An unknown device is checked against a dummy key, so that it takes as long to refuse as a wrong signature.
    const point = entry?.keys.sign ?? DUMMY_KEY_PAIR.point;
    const isSigned = verify([{ kind: 'p256', point, message, signature: request.sig }]);
    return entry !== undefined && isSigned && isDeviceActive(entry, nowMs());
  };
  const isRecent = Math.abs(request.time - nowMs()) <= CLOCK_SKEW_MAX_MS;
  if (!isRecent || !(await checkWithCatchUp(commands, request.user, isProven))) return 'AUTH_PROOF';
  if (await view.isSuspended(request.user)) return 'AUTH_SUSPENDED';
  if ((await limits.consume('notifyDevices', toHex(request.device))) !== undefined)
    return 'LIMIT_RATE';
  return (await isMember(commands, request.pool, request.user)) ? undefined : 'SIGNAL_NOT_MEMBER';
}

async function isMember(commands: CommandContext, pool: Ref, user: Ref): Promise<boolean> {
  // [PUSH-19] A user's own pool has no chain.
  if (equalRefs(pool, user)) return true;
  const isListed = async () => (await commands.view.poolMembers(pool))?.has(toHex(user[1]));
  return checkWithCatchUp(commands, pool, isListed);
}

/**
 * Runs `check`. If it fails, waits for this node to catch up with the Raft log and runs it again, because a device or
 * member may just have been added through another node.
 */
async function checkWithCatchUp(
  { view }: CommandContext,
  chain: Ref,
  check: () => Promise<boolean | undefined>,
): Promise<boolean> {
  if (await check()) return true;
  await view.catchUp(chain);
  return (await check()) === true;
}

/**
 * Resolves with false if the push address will never work again. Does not wait for the push service: no push is sent to
 * a recipient who ignores the sender, and the faster response would reveal that.
 */
async function decryptAndSchedulePush(
  push: Push,
  request: NotifyRequest,
  deps: Deps,
): Promise<boolean> {
  const { keys, forwarder, delayed, counted } = deps;
  const { pool } = request;
  const [openAddress, openRules] = await Promise.all([
    decrypt(keys.seal, push.address, pushEncryptionInfo('address', pool[1], push.device)),
    decrypt(keys.seal, push.rules, pushEncryptionInfo('rules', pool[1], push.user[1])),
  ]);
  const address = openAddress && decodePushPart(openAddress, pushAddressSchema);
  const rules = openRules && decodePushPart(openRules, pushRulesSchema);
  if (!address?.ok || !rules?.ok || forwarder.isGone(address.value.endpoint)) {
    counted('gone');
    return false;
  }
  const { endpoint, zone } = address.value;
  // Each pool has one Web Push topic, so a newer message replaces one that still waits at the push service. The
  // endpoint is hashed in, so that the push service cannot tell that two browsers share a pool.
  const topic = sha256Bytes(concatBytes(pool[1], utf8(endpoint))).subarray(0, 16);
  // The bytes are copied, because a view into the request would keep the whole request in memory.
  const message = { endpoint, topic, body: push.body.slice() };
  const copy = ([slot, id]: Ref): Ref => [slot, id.slice()];
  const ids = { pool: copy(pool), from: copy(request.user), user: copy(push.user) };
  const delivery = { ...ids, ...rules.value, device: push.device.slice(), zone };
  const send = sendLater(deps, message, delivery);
  const { holdMs = 0, until } = push;
  if (until === undefined)
    delayed.hold(keyOf(request, push.device), Math.min(holdMs, PUSH_HOLD_MAX_MS), send);
  else if (equalBytes(push.device, request.device))
    delayed.holdUntilJoin(toHex(pool[1]), toHex(push.device), holdMs, send);
  else counted('unwanted');
  return true;
}

/** The key includes the sender, so that only the sender can replace or cancel a push. */
function keyOf({ pool, device: sender }: NotifyRequest, recipient: Bytes): string {
  return toHex(concatBytes(pool[1], sender, recipient));
}

interface Delivery extends PushRules {
  readonly pool: Ref;
  readonly from: Ref;
  readonly user: Ref;
  readonly device: Bytes;
  readonly zone: string;
}

/** Whether a push is wanted is decided when it is sent, because the recipient may be removed while the push is delayed. */
function sendLater(deps: Deps, message: Message, delivery: Delivery): () => Promise<void> {
  const { commands, keys, forwarder, counted, log } = deps;
  const { pool, from, user, device, ignored, quiet, zone } = delivery;
  // [PUSH-13] An expired device is still woken.
  const isKept = async () => {
    const state = await commands.view.connectingUser(user);
    const entry = state && findDevice(state, device);
    return entry !== undefined && entry.ended === undefined;
  };
  const send = async () => {
    const isWanted =
      (await isMember(commands, pool, user)) &&
      (await checkWithCatchUp(commands, user, isKept)) &&
      !(quiet && isQuiet(quiet, zone, commands.nowMs())) &&
      !ignored.some((id) => equalBytes(id, from[1].subarray(0, IGNORED_ID_BYTES)));
    counted(isWanted ? await forwarder.forward(keys.signer, message) : 'unwanted');
  };
  return () => send().catch((err: unknown) => log.error({ err }, 'a push was not sent'));
}
