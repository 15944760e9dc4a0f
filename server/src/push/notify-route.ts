// /notify on a node: a member's device asks to wake others of its pool (docs/internals/protocol/push.md).

import {
  type Bytes,
  CLOCK_SKEW_MAX_MS,
  concatBytes,
  type ErrorCode,
  equalBytes,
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
  notifyRequestShape,
  notifySignInput,
  type Push,
  pushAddressShape,
  pushRulesShape,
  pushSealInfo,
} from '@rockpool/protocol/push';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { CommandContext } from '../commands/command-context.ts';
import type { Config } from '../config.ts';
import { PUSH_LEVEL } from '../directory/apply-push-key.ts';
import { sendError } from '../http/error-answer.ts';
import { addressKey, type RateLimits } from '../limits/rate-limits.ts';
import { defaultContact } from '../push-services.ts';
import { acceptOnlyCbor, readBody, sendCbor, WITH_BODY } from './cbor-routes.ts';
import { type Forwarded, Forwarder } from './forwarder.ts';
import type { PushSecret } from './push-secret.ts';
import { deriveKeyPair, type KeyPair, open } from './seals.ts';
import { ownSigner, type Signer, serviceSigner } from './signers.ts';

const DECOY = deriveKeyPair(new Uint8Array(32), 'seal');

export interface NotifyRouteOptions {
  readonly config: Config;
  readonly commands: CommandContext;
  readonly limits: RateLimits;
  readonly pushSecret: PushSecret;
  readonly addressOf: (request: FastifyRequest) => string;
  /** `unwanted`: in quiet hours, from somebody ignored, or for a device that is not in the pool. */
  readonly counted: (outcome: Forwarded | 'unwanted') => void;
}

interface Keys {
  readonly secret: Bytes;
  readonly seal: KeyPair;
  readonly signer: Signer;
}

export async function notifyRoute(app: FastifyInstance, options: NotifyRouteOptions) {
  const { config, commands, limits, pushSecret, addressOf } = options;
  const { services, notifyService, contact = defaultContact(config.publicOrigin) } = config.push;
  const forwarder = new Forwarder({ services, limits, log: app.log });
  const isOff = () => services.length === 0 || commands.cluster.level < PUSH_LEVEL;
  let last: Keys | undefined;
  const currentKeys = async () => {
    const secret = await pushSecret.get();
    if (secret === undefined) return undefined;
    if (secret === last?.secret) return last;
    const signer =
      notifyService === undefined ? ownSigner(secret, contact) : serviceSigner(notifyService);
    last = { secret, signer, seal: deriveKeyPair(secret, 'seal') };
    return last;
  };

  acceptOnlyCbor(app);
  app.addHook('onRequest', async (request, reply) => {
    const waitMs = await limits.take('notifyAddresses', addressKey(addressOf(request)));
    if (waitMs !== undefined) await sendError(reply, 'LIMIT_RATE');
  });
  app.get(NOTIFY_PATH, async (_request, reply) => {
    if (isOff()) return sendCbor(reply, {});
    const keys = await currentKeys();
    const vapid = await keys?.signer.key();
    if (keys === undefined || vapid === undefined) return sendError(reply, 'CLUSTER_UNAVAILABLE');
    return sendCbor(reply, { vapid, seal: keys.seal.point });
  });
  app.post(NOTIFY_PATH, WITH_BODY, async (http, reply) => {
    const read = readBody(http, notifyRequestShape);
    if (!read.ok) return sendError(reply, read.code);
    const request = read.value;
    const refusal = await refusalOf(request, options);
    if (refusal !== undefined) return sendError(reply, refusal);
    if (isOff()) return sendCbor(reply, { gone: [] });
    const keys = await currentKeys();
    if (keys === undefined) return sendError(reply, 'CLUSTER_UNAVAILABLE');
    const parts = { ...options, keys, forwarder };
    const isAlive = await Promise.all(request.pushes.map((push) => start(push, request, parts)));
    return sendCbor(reply, { gone: isAlive.flatMap((alive, place) => (alive ? [] : [place])) });
  });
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
    // An unknown device costs the same work as a wrong signature.
    const point = entry?.keys.sign ?? DECOY.point;
    const isSigned = verify([{ kind: 'p256', point, message, signature: request.sig }]);
    return entry !== undefined && isSigned && isDeviceActive(entry, nowMs());
  };
  const isRecent = Math.abs(request.time - nowMs()) <= CLOCK_SKEW_MAX_MS;
  if (!isRecent || !(await holds(commands, request.user, isProven))) return 'AUTH_PROOF';
  if (await view.isSuspended(request.user)) return 'AUTH_SUSPENDED';
  if ((await limits.take('notifyDevices', toHex(request.device))) !== undefined)
    return 'LIMIT_RATE';
  return (await isMember(commands, request.pool, request.user)) ? undefined : 'SIGNAL_NOT_MEMBER';
}

function isMember(commands: CommandContext, pool: Ref, user: Ref): Promise<boolean> {
  const isListed = async () => (await commands.view.poolMembers(pool))?.has(toHex(user[1]));
  return holds(commands, pool, isListed);
}

/** A device or member may just have been added through another node, so this node catches up before it says no. */
async function holds(
  { view }: CommandContext,
  chain: Ref,
  check: () => Promise<boolean | undefined>,
): Promise<boolean> {
  if (await check()) return true;
  await view.catchUp(chain);
  return (await check()) === true;
}

/**
 * False if the address will never work again. Does not wait for the push service: the time of the answer would tell the
 * sender that it is ignored.
 */
async function start(
  push: Push,
  { pool, user: sender }: NotifyRequest,
  parts: NotifyRouteOptions & { readonly keys: Keys; readonly forwarder: Forwarder },
): Promise<boolean> {
  const { commands, keys, forwarder, counted } = parts;
  const [openAddress, openRules] = await Promise.all([
    open(keys.seal, push.address, pushSealInfo('address', pool[1], push.device)),
    open(keys.seal, push.rules, pushSealInfo('rules', pool[1], push.user[1])),
  ]);
  const address = openAddress && decodePushPart(openAddress, pushAddressShape);
  const rules = openRules && decodePushPart(openRules, pushRulesShape);
  if (!address?.ok || !rules?.ok || forwarder.isGone(address.value.endpoint)) {
    counted('gone');
    return false;
  }
  const { endpoint, zone } = address.value;
  const { ignored, quiet } = rules.value;
  const isWanted =
    (await isMember(commands, pool, push.user)) &&
    (await holds(commands, push.user, () => commands.view.deviceActive(push.user, push.device))) &&
    !(quiet && isQuiet(quiet, zone, commands.nowMs())) &&
    !ignored.some((id) => equalBytes(id, sender[1].subarray(0, IGNORED_ID_BYTES)));
  // A newer message of the pool replaces one that still waits. The push service cannot compare the topics of two browsers.
  const topic = sha256Bytes(concatBytes(pool[1], utf8(endpoint))).subarray(0, 16);
  if (!isWanted) counted('unwanted');
  else void forwarder.forward(keys.signer, { endpoint, topic, body: push.body }).then(counted);
  return true;
}
