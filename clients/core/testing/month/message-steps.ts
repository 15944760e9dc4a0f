// The steps in which a person writes or reads. Each resolves with whether it was possible.

import type { ActionResult, PoolView, SendOptions } from '../../src/index.ts';
import { fileOf } from '../test-client.ts';
import type { Device } from './device.ts';
import { contentOfFile, drafted, labelsIn, written } from './labels.ts';
import type { Facts } from './model/facts.ts';
import { find, type Shown } from './model/screen.ts';
import type { Pool } from './pool.ts';
import type { Scene } from './scene.ts';
import { type DeviceVerb, personOf } from './steps.ts';

/** A running device that shows the pool. */
export interface InPool {
  readonly scene: Scene;
  readonly device: Device;
  readonly pool: PoolView;
}

export type PoolStep = (at: InPool, ...args: string[]) => Promise<boolean>;

const LINK_LIFE_MS = 30 * 24 * 3_600_000;

export const MESSAGE_STEPS = {
  send: async (at, label) => {
    if (!(await write(at, label, 'text'))) return false;
    const { scene, device, pool } = at;
    if (pool.draft !== drafted(label)) return true;
    await scene.world.succeeds(device.rockpool.shareDraft(pool.id, ''));
    return true;
  },
  reply: async (at, label, to) => {
    const replyTo = idOf(at, to);
    return replyTo !== undefined && write(at, label, 'text', { replyTo });
  },
  file: (at, label) => write(at, label, 'file'),
  whisper: (at, label, to) => write(at, label, 'text', { to }),
  'whisper-file': (at, label, to) => write(at, label, 'file', { to }),
  note: async ({ scene, device: { name, rockpool } }, label) => {
    const { ownPool } = rockpool.view();
    if (ownPool === undefined || scene.pool.name !== 'club') return false;
    await scene.world.succeeds(rockpool.sendText(ownPool.id, written(label)));
    scene.facts.write(name, label, personOf(name));
    return true;
  },
  draft: async ({ scene, device, pool }, label) => {
    if (scene.facts.texts.has(label)) return false;
    await scene.world.succeeds(device.rockpool.shareDraft(pool.id, drafted(label)));
    scene.facts.drafts.push({ ...scene.facts.act(device.name), label });
    return true;
  },
  edit: async (at, label, edit) => {
    const done = await about(at, label, (id) =>
      at.device.rockpool.editText(at.pool.id, id, written(edit)),
    );
    if (done !== undefined) at.scene.facts.texts.set(edit, done);
    return done !== undefined;
  },
  delete: async (at, label) => {
    const done = await about(at, label, (id) => at.device.rockpool.retract(at.pool.id, id));
    done?.message.deletions.push(done.act);
    return done !== undefined;
  },
  react: async (at, label, state) => {
    const react = (id: string) => at.device.rockpool.react(at.pool.id, id, '👍', state === 'on');
    return (await about(at, label, react)) !== undefined;
  },
  pin: async (at, label, state) => {
    const pin = (id: string) => at.device.rockpool.markEntry(at.pool.id, id, 'pin', state === 'on');
    return (await about(at, label, pin)) !== undefined;
  },
  link: async (at, label) => {
    const [id, options] = [idOf(at, label), { lifeMs: LINK_LIFE_MS, isOnce: false }];
    if (id === undefined) return false;
    return at.scene.attempt(at.device.rockpool.createFileLink(at.pool.id, id, options));
  },
  read: async ({ scene, device, pool }, which) => {
    const { facts } = scene;
    const shown = (scene.screenOf(device)?.messages ?? []).filter(
      ({ label }) =>
        !facts.message(label).isNote && (which === 'all' || which.split(',').includes(label)),
    );
    // As in the page, the pool is on the screen, and only the entries that are named count as read.
    device.rockpool.setActivePool(pool.id, [], [pool.id]);
    if (which === 'all') skipAll({ scene, device, pool }, shown);
    else device.rockpool.markShown(pool.id, idsOf(shown));
    for (const { label } of shown) recordRead(facts, device.name, label);
    return true;
  },
} satisfies Partial<Record<DeviceVerb, PoolStep>>;

/** A chat shows whispers that count for their shared pool. Skipping reads them only in the chat. */
function skipAll({ scene, device, pool }: InPool, shown: readonly Shown[]): void {
  const { rockpool, name } = device;
  const whispersIn = ({ entries }: PoolView) => entries.filter((it) => 'isInChat' in it);
  const skipped = new Set(idsOf(whispersIn(pool)));
  for (const other of scene.madePools) {
    for (const { id, label } of scene.screenOf(device, other)?.messages ?? []) {
      if (skipped.has(id)) recordRead(other.facts, name, label);
    }
  }
  rockpool.skipUnread(pool.id, pool.unreadRuns ?? {});
  for (const chat of rockpool.view().pools) {
    const read = whispersIn(chat).filter(({ id }) => shown.some((it) => it.id === id));
    if (read.length > 0) rockpool.markShown(chat.id, idsOf(read));
  }
}

const idsOf = (entries: readonly { readonly id: string }[]) => entries.map(({ id }) => id);

function recordRead(facts: Facts, device: string, label: string): void {
  facts.message(label).readBy.add(personOf(device));
  facts.device(device).read.add(label);
}

function idOf({ scene, device }: InPool, label: string): string | undefined {
  const screen = scene.screenOf(device);
  return screen && find(screen, label)?.id;
}

async function write(
  { scene, device, pool }: InPool,
  label: string,
  kind: 'text' | 'file',
  { to, ...more }: Pick<SendOptions, 'replyTo'> & { readonly to?: string } = {},
): Promise<boolean> {
  if (scene.allFacts.some(({ texts }) => texts.has(label))) return false;
  const options = { ...more, ...(to !== undefined && { whisperTo: scene.userIds.get(to) ?? to }) };
  const sending =
    kind === 'text'
      ? device.rockpool.sendText(pool.id, written(label), options)
      : device.rockpool.offerFile(pool.id, fileOf(written(label), contentOfFile(label)), options);
  // Only a recipient or an answered message that has gone is a reason to refuse a member.
  // The first message of a chat needs a server for its invite.
  const mayFail =
    Object.keys(options).length > 0 ||
    pool.chat?.state === 'starting' ||
    !scene.facts.remains(device.name);
  if (!mayFail) await scene.world.succeeds<unknown>(sending);
  else if (!(await scene.attempt(sending))) return false;
  const { entryId } = await scene.world.succeeds(sending);
  const { chat, entries = [] } = scene.pool.viewOn(device) ?? {};
  // [CHAT-3]
  const isWhispered = entries.some((it) => it.id === entryId && 'isInChat' in it);
  const partner = [...scene.userIds].find(([, id]) => id === chat?.partner.userId)?.[0];
  const { facts } = isWhispered ? storingPool(scene, device, label) : scene.pool;
  facts.write(device.name, label, isWhispered ? partner : to, kind === 'file');
  return true;
}

/** The view does not tell through which pool a chat has whispered. */
function storingPool({ madePools }: Scene, { name, store }: Device, label: string): Pool {
  const keys = [...store.rows].flatMap(([key, row]) => (labelsIn(row).includes(label) ? key : []));
  const pool = madePools.find(({ id }) => keys.some((key) => key.startsWith(`record2/${id}/`)));
  if (pool === undefined) throw new Error(`${name} has stored ${label} in no pool`);
  return pool;
}

/** Undefined unless the device shows the message, and the action succeeds. */
async function about(at: InPool, label: string, run: (id: string) => Promise<ActionResult>) {
  const { scene, device } = at;
  const id = idOf(at, label);
  if (id === undefined || !(await scene.attempt(run(id)))) return undefined;
  return { message: scene.facts.message(label), act: scene.facts.writeAbout(device.name, label) };
}
