// The steps in which a person changes the pool: its rules, invites, roles and members, and rulings after a removal.

import type { PoolRules } from '../../src/index.ts';
import { fragmentOf } from '../test-client.ts';
import { tracesOnDisk } from './find-traces.ts';
import type { InPool, PoolStep } from './message-steps.ts';
import { checkLacks } from './model/private.ts';
import { checkShown } from './model/stays.ts';
import { storedBy } from './model/stored.ts';
import { seeLimit, setLimit } from './model/time-limits.ts';
import { type DeviceVerb, personOf } from './steps.ts';

const JPEG_START = [0xff, 0xd8, 0xff];
/** Who accepts a request after its invite has expired starts a second chat, which is not simulated. */
const REQUEST_LIFE_MS = 6 * 24 * 3_600_000;

export const POOL_STEPS = {
  create: async ({ scene, device: { name, rockpool } }) => {
    const { team } = scene.pools;
    if (team.id !== undefined) return false;
    team.id = (await scene.world.succeeds(rockpool.createPool('Team'))).poolId;
    team.facts.join(name);
    if (scene.mailboxMode) await scene.world.succeeds(rockpool.setMailbox(team.id, true));
    if (scene.hasBackup) await scene.world.succeeds(rockpool.setBackup(team.id, true));
    return true;
  },
  /** Starts the chat, or accepts the request for it. */
  chat: async ({ scene, device, pool }, person) => {
    const [{ chat, team }, userId] = [scene.pools, scene.userIds.get(person)];
    const request = pool.chatRequests?.find(({ invite }) => invite.author.userId === userId);
    const isAsked = request && scene.world.time.nowMs() - request.invite.timeMs < REQUEST_LIFE_MS;
    if (userId === undefined || pool.id !== team.id) return false;
    if (chat.id !== undefined && !isAsked) return false;
    const starting = device.rockpool.startChat(pool.id, userId);
    if (!(await scene.attempt(starting))) return false;
    scene.chatPartner ??= person;
    chat.id ??= (await scene.world.succeeds(starting)).poolId;
    if (!chat.facts.members.has(personOf(device.name))) chat.facts.join(device.name);
    return true;
  },
  'kept-days': (at, days) => setRules(at, { keptDays: Number(days) }),
  history: (at, rule) => setRules(at, { history: rule === 'all' ? 'all' : 'sinceJoining' }),
  picture: async ({ scene, device, pool }, number) => {
    const image = Uint8Array.of(...JPEG_START, Number(number));
    if (!(await scene.attempt(device.rockpool.setPoolPicture(pool.id, image)))) return false;
    scene.facts.settings.push(scene.facts.act(device.name));
    return true;
  },
  invite: async ({ scene, device, pool }, label, uses) => {
    const inviting = device.rockpool.invite(pool.id, Number(uses));
    if (!(await scene.attempt(inviting))) return false;
    const { id, link } = await scene.world.succeeds(inviting);
    const fragment = fragmentOf(link);
    scene.invites.set(label, { id, fragment, device: device.name, pool: scene.pool });
    return true;
  },
  withdraw: async ({ scene, device, pool }, label) => {
    const id = scene.invites.get(label)?.id;
    return id !== undefined && scene.attempt(device.rockpool.withdrawInvite(pool.id, id));
  },
  role: async ({ scene, device, pool }, person, role) => {
    const [id, wanted] = [
      scene.userIds.get(person),
      role === 'owner' ? 'owner' : 'member',
    ] as const;
    return id !== undefined && scene.attempt(device.rockpool.setRole(pool.id, id, wanted));
  },
  remove: async (at, person) => {
    const { scene, device, pool } = at;
    const id = scene.userIds.get(person);
    if (id === undefined || !scene.facts.members.has(person)) return false;
    const warnedOf = person === personOf(device.name) ? await filesInLeaveWarning(at) : [];
    if (!(await scene.attempt(device.rockpool.endMembership(pool.id, id)))) return false;
    for (const label of warnedOf) scene.pool.copies.givenUp.add(label);
    scene.facts.remove(device.name, person, storedBy(scene.facts, device.name));
    return true;
  },
  keep: (at, person) => rule(at, person, true),
  disown: (at, person) => rule(at, person, false),
  shows: async ({ scene, device }, label) => {
    checkShown(device.name, scene.screenOf(device), label);
    return true;
  },
  lacks: async ({ device }, label) => {
    checkLacks(device.name, label, await tracesOnDisk(device));
    return true;
  },
} satisfies Partial<Record<DeviceVerb, PoolStep>>;

/** As in the page, somebody who leaves is told if files on this device may exist with nobody else. */
async function filesInLeaveWarning({ scene, device, pool }: InPool): Promise<readonly string[]> {
  const { pools } = await scene.world.succeeds(device.rockpool.storage());
  if (!pools.some(({ poolId, onlyMineFiles }) => poolId === pool.id && onlyMineFiles)) return [];
  const shown = scene.screenOf(device)?.messages ?? [];
  return shown.filter(({ hasContent }) => hasContent).map(({ label }) => label);
}

async function setRules({ scene, device, pool }: InPool, rules: Partial<PoolRules>) {
  const [{ facts }, before] = [scene, pool.rules?.keptDays ?? 0];
  seeLimit(facts, device.name, before);
  if (!(await scene.attempt(device.rockpool.setRules(pool.id, rules)))) return false;
  const { keptDays = before, history } = rules;
  facts.settings.push({ ...facts.act(device.name), hidesHistory: history === 'sinceJoining' });
  if (keptDays !== before) setLimit(facts, device.name, keptDays);
  return true;
}

async function rule({ scene, device, pool }: InPool, person: string, keeps: boolean) {
  const question = pool.unconfirmed?.find((it) => it.person.userId === scene.userIds.get(person));
  if (question === undefined) return false;
  const confirmed = (scene.screenOf(device)?.messages ?? []).filter((it) => !it.isUnconfirmed);
  if (!(await scene.attempt(device.rockpool.decideUnconfirmed(pool.id, question.id, keeps)))) {
    return false;
  }
  const spared = new Set(confirmed.flatMap(({ label, edits }) => [label, ...edits]));
  if (!keeps) scene.facts.disownings.push({ person, spared });
  return true;
}
