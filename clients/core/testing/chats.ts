// Steps and views of private chats.

import type { Id, PoolView, TextEntry } from '../src/index.ts';
import { Programs } from '../src/pool/members/programs.ts';
import type { PoolInstance } from '../src/pool/pool-instance.ts';
import { threeInAPool } from './conversation.ts';
import type { TestClient } from './test-client.ts';

/** [CHAT-3] Until the test ends, each device seems to be set to join no chat by itself. */
export function takeAllForJoiningOnRequest(test: { teardown(undo: () => void): void }): void {
  const { view } = Programs.prototype;
  Programs.prototype.view = function (device) {
    return { ...view.call(this, device), lacks: ['chats'] };
  };
  test.teardown(() => {
    Programs.prototype.view = view;
  });
}

export const chatsOf = ({ view }: TestClient) => view.pools.filter(({ chat }) => chat);
export const groupOf = ({ view }: TestClient) => view.pools.find(({ chat }) => !chat) as PoolView;
export const textsIn = (pool: PoolView | undefined) =>
  pool?.entries.flatMap((it) => (it.kind === 'text' && !it.isChatInvite ? it.text : []));
export const invitesIn = ({ entries }: PoolView) =>
  entries.filter((it) => it.kind === 'text' && it.isChatInvite);

export function chatOf(client: TestClient): PoolView {
  const [chat, ...more] = chatsOf(client);
  if (chat === undefined || more.length > 0) throw new Error(`${chatsOf(client).length} chats`);
  return chat;
}

export function lastOf(client: TestClient): TextEntry {
  return chatOf(client).entries.findLast((it) => it.kind === 'text') as TextEntry;
}

export async function open(client: TestClient, userId: Id): Promise<Id> {
  return (await client.succeeds(client.rockpool.startChat(groupOf(client).id, userId))).poolId;
}

export async function write(client: TestClient, text: string, replyTo?: Id): Promise<void> {
  const options = replyTo === undefined ? {} : { replyTo };
  await client.succeeds(client.rockpool.sendText(chatOf(client).id, text, options));
  await client.world.time.pass(3_000);
}

export const openPoolOf = ({ engine }: TestClient, id: Id) =>
  engine.openPools.get(id) as PoolInstance;
export const poolAt = ({ view }: TestClient, id: Id) =>
  view.pools.find((it) => it.id === id) as PoolView;

export async function named() {
  const three = await threeInAPool();
  for (const [key, name] of Object.entries({ a: 'Ada', b: 'Ben', c: 'Cy' })) {
    const client = three[key as 'a' | 'b' | 'c'];
    await client.succeeds(client.rockpool.renameMe(name, 0));
  }
  await three.world.time.pass(1_000);
  return three;
}
