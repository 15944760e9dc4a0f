// [PUSH-5] Builds the content of a push, and encrypts it for the receiving browser.

import { type Bytes, DISPLAY_NAME_BYTES_MAX, POOL_NAME_BYTES_MAX, utf8 } from '@rockpool/protocol';
import {
  encodePush,
  PUSH_TEXT_BYTES_MAX,
  type Push,
  type PushedCall,
  type PushPayload,
} from '@rockpool/protocol/push';
import { logOf } from '../../base/log.ts';
import { truncate } from '../../base/text/clean-text.ts';
import { chatIn } from '../../pool/members/chat-chain.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { Message } from '../../pool/relations/aggregate-entry.ts';
import { fingerprint } from '../../view/shared-names.ts';
import type { CarriedRecords } from './carried-records.ts';
import { encryptFor } from './push-keys.ts';
import type { NotifiedPool } from './push-records.ts';
import type { Target } from './push-targets.ts';
import { fixedSentenceOf, summaryOf } from './updates.ts';

/** Every service worker shows "New message" for a push that it cannot read. */
const WITHOUT_CONTENT = utf8('{}');
/** A service worker shows `text` if its stored state has no translation for the subject. */
const DELETED = { text: '…', subject: { is: 'deleted', count: 1 } } as const;
export const NO_ENTRY = `${'0'.repeat(64)}-${'0'.repeat(32)}-0`;
/** [PUSH-17] A service worker shows these texts if its stored state has no translation. */
const FALLBACK_TEXTS = {
  owner: 'I have made you an owner of this pool.',
  anew: 'I have started a new pool. Will you join?',
} as const;

/** Describes what a push announces: `entry` is the newest of `count` messages. */
export interface Told {
  readonly entry: Message;
  /** If true, the push must reveal nothing of the message's content. */
  readonly isDeleted: boolean;
  readonly count: number;
  readonly call: PushedCall | undefined;
}

export async function payloadFor(
  openPool: OpenPool,
  { deviceId, isExpired }: Target,
  { entry, isDeleted, count, call }: Told,
  carried: CarriedRecords,
): Promise<Bytes> {
  if (isExpired) return WITHOUT_CONTENT;
  const { entryId, text, subject } = isDeleted
    ? { entryId: entry.id, ...DELETED }
    : summaryOf(entry, openPool.entries.newest());
  const author = authorOfPush(openPool, entry.author);
  const says = isDeleted ? undefined : fixedSentenceOf(entry);
  // Whispers are titled with their author's name, except for a request to join a new pool: with that title, tapping the
  // notification would open the private chat with the author.
  const isPrivate = (entry.whisperTo !== undefined && says !== 'anew') || isChat(openPool);
  const hasCaption = entryId !== entry.id;
  const message: PushPayload = {
    pool: openPool.id,
    entry: entryId,
    count,
    kind: hasCaption ? 'text' : entry.kind,
    poolName: isPrivate ? author : truncate(openPool.view().name, POOL_NAME_BYTES_MAX),
    author,
    text: beginningOf(text),
  };
  if (says) return fixedTextPayload(says, message);
  if (entry.addsTo && !entry.addsTo.isRequest) {
    const { poolId: pool, name } = entry.addsTo;
    const about = {
      pool,
      entry: NO_ENTRY,
      count,
      kind: 'text',
      poolName: name,
      author,
      text: '',
    } as const;
    return encodePush({ message: about, subject: { is: 'added', count: 1 } });
  }
  const log = logOf(openPool.deps.platform, 'notifications');
  const withRecords = await carried
    .payloadFor(deviceId, entry, { message, call, subject })
    .catch(log.warning('A push goes without its records.'));
  return withRecords ?? encodePush({ message, call, subject });
}

/**
 * Returns the author's name, with a fingerprint if another member has the same name. For a chat, the names in the
 * author's other pools decide, because the recipient knows the author from one of those pools.
 */
export function authorOfPush(
  openPool: OpenPool,
  author = openPool.people.person(openPool.userId),
): string {
  const isShared = author.distinctName !== undefined || (isChat(openPool) && hasNamesake(openPool));
  const end = isShared ? ` ${fingerprint(author)}` : '';
  return truncate(author.name, DISPLAY_NAME_BYTES_MAX - end.length) + end;
}

function hasNamesake({ deps }: OpenPool): boolean {
  return [...deps.pools.values()].some(
    (pool) => pool.isMember && pool.view().members.some((it) => it.isMe && it.distinctName),
  );
}

function fixedTextPayload(
  says: keyof typeof FALLBACK_TEXTS,
  about: Omit<PushPayload, 'text'>,
): Bytes {
  return encodePush({ message: { ...about, text: FALLBACK_TEXTS[says] }, says });
}

/** [PUSH-17] Builds the push that tells a member that they have been made an owner. */
export function payloadForOwner(openPool: OpenPool, { isExpired }: Target): Bytes {
  if (isExpired) return WITHOUT_CONTENT;
  const poolName = truncate(openPool.view().name, POOL_NAME_BYTES_MAX);
  const author = authorOfPush(openPool);
  const place = { pool: openPool.id, entry: NO_ENTRY };
  return fixedTextPayload('owner', { ...place, count: 0, kind: 'text', poolName, author });
}

/** Resolves to undefined unless this device has written its subscription to the pool. */
export async function pushToSelf(
  { openPool, records }: NotifiedPool,
  is: 'join' | 'test',
): Promise<Push | undefined> {
  const [writer, record] = [
    openPool.members.device(openPool.deviceId),
    records.of(openPool.deviceId),
  ];
  const poolName = truncate(openPool.view().name, POOL_NAME_BYTES_MAX);
  const payload = encodePush({
    message: {
      pool: openPool.id,
      entry: NO_ENTRY,
      count: 0,
      kind: 'text',
      poolName,
      author: '',
      text: '',
    },
    subject: { is, count: 1 },
  });
  return writer && record && encryptedPush(openPool, { writer, record, wishes: record }, payload);
}

export function isChat({ deps, ref, isOwn }: OpenPool): boolean {
  const chat = chatIn(deps.chains.pool(ref)?.entries ?? []);
  return !isOwn && chat !== undefined && !chat.opened;
}

/** Resolves to undefined if the platform cannot encrypt the push. Rejects if the member has published an invalid key. */
export async function encryptedPush(
  openPool: OpenPool,
  { writer, record, wishes }: Pick<Target, 'writer' | 'record' | 'wishes'>,
  payload: Bytes,
): Promise<Push | undefined> {
  const { target: browser } = record;
  if (browser === undefined) return undefined;
  const body = await encryptFor(openPool, browser, payload);
  const { user, device } = writer;
  return body && { user, device, address: browser.address, rules: wishes.rules, body };
}

function beginningOf(whole: string): string {
  const start = truncate(whole, PUSH_TEXT_BYTES_MAX - utf8('…').length);
  return start === whole ? whole : `${start}…`;
}
