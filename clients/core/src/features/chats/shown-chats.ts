// Turns the views of pools into what a person sees. A private chat gets its partner's name and all messages between the
// two people, wherever they are stored. The shared pools that carried some of those messages hide them.

import { reuseIfEqual, reuseIfSameFields } from '../../base/reuse-if-equal.ts';
import { deliveryStatus } from '../../pool/delivery/delivery-status.ts';
import { isTextOrFile } from '../../pool/relations/aggregate-entry.ts';
import { isUnread } from '../../pool/unread/is-unread.ts';
import type { Entry, Id } from '../../view/entries.ts';
import type { MemberView, PoolView } from '../../view/pool.ts';
import { sharesNameWith, withFingerprint } from '../../view/shared-names.ts';
import type { ChatRequest, ChatView } from './api.ts';
import { type Copy, copyOf } from './by-whisper/copies.ts';
import { ShownWhispers } from './by-whisper/shown-whispers.ts';
import type { Thread } from './by-whisper/threads.ts';
import { joinsOnRequest } from './by-whisper/whispered.ts';
import type { Invite } from './invites.ts';

export interface ChatFacts extends Pick<ChatView, 'state' | 'replaces'> {
  readonly poolId: Id;
  /** Describes the partner as the chat's own pool knows them. */
  readonly partner: ChatView['partner'];
  readonly hasPartner: boolean;
  readonly invites: readonly Invite[];
  readonly copies: readonly Copy[];
  readonly threads: readonly Thread[];
}

export interface Facts {
  readonly chats: readonly ChatFacts[];
  readonly threads: readonly Thread[];
  /** These invites are not shown as ordinary whispers. */
  readonly invites: readonly Invite[];
  /** These invites have added this person to a pool. */
  readonly additions: readonly Invite[];
  /** [CHAT-16] This person can still accept these requests to join a pool. */
  readonly poolRequests: readonly Invite[];
  isRequest(invite: Invite): boolean;
  /** Returns whether the entry was a whisper, which a deleted entry no longer shows. */
  wasWhisper(poolId: Id, entryId: Id): boolean;
}

type Source = Pick<PoolView, 'unreadRuns' | 'mailbox' | 'unpushed'>;
/** Lists the messages of a chat that are stored outside its main pool, grouped by the pool that stores them. */
type ForeignEntries = readonly (readonly [source: Source, entries: readonly Entry[]])[];

export class ShownChats {
  /** The previous views are kept by pool id, so that unchanged parts keep their identity. */
  #last = new Map<Id, PoolView>();
  /**
   * Caches each chat's finished view, keyed by the view of its pool. `from` has the other inputs that it was built
   * from. A person may have hundreds of chats, of which few change at a time.
   */
  readonly #built = new WeakMap<PoolView, { from: readonly unknown[]; view: PoolView }>();
  readonly #whispers = new ShownWhispers();
  /** Chats appear side by side in the list, so a partner's name must be distinguishable from the names in all pools. */
  #sharesName = sharesNameWith([]);
  #memberLists: readonly PoolView['members'][] = [];

  show(pools: readonly PoolView[], facts: Facts): readonly PoolView[] {
    const { chats, threads, invites, additions, poolRequests } = facts;
    if (chats.length + threads.length + invites.length + poolRequests.length === 0) return pools;
    if (chats.length > 0) this.#learnNames(pools);
    const replaced = new Set(chats.flatMap((it) => it.replaces));
    const byId = new Map(
      pools.map((it) => [it.id, replaced.has(it.id) ? this.#withoutChatWhispers(it, facts) : it]),
    );
    const chatIn = new Map(chats.map((chat) => [chat.poolId, chat]));
    const shown = pools
      .filter(({ id }) => !replaced.has(id))
      .map((pool) => {
        const chat = chatIn.get(pool.id);
        const rest = withRequests(this.#withoutChatWhispers(pool, facts), poolRequests);
        if (chat !== undefined) return this.#cachedChatView(rest, chat, byId);
        const added = additions.find(({ poolId }) => poolId === pool.id)?.whisper;
        const next = added ? { ...rest, addedBy: added.author, addedMs: added.timeMs } : rest;
        return next === pool ? pool : reuseParts(this.#last.get(pool.id), next);
      });
    this.#last = new Map(shown.map((pool) => [pool.id, pool]));
    return shown;
  }

  #learnNames(pools: readonly PoolView[]): void {
    const lists = pools.map(({ members }) => members);
    if (reuseItems(this.#memberLists, lists) === this.#memberLists) return;
    this.#memberLists = lists;
    this.#sharesName = sharesNameWith(lists.flat().filter((it) => !it.isMe && !it.isNameUnknown));
  }

  /**
   * Removes from a pool's view the invites, and the whispers that are shown in a private chat instead. If a chat is not
   * yet accepted and its messages arrive as whispers, they and their invite stay visible in the pool.
   */
  #withoutChatWhispers(pool: PoolView, facts: Facts): PoolView {
    const { chats, threads, isRequest, wasWhisper } = facts;
    const own = threads.filter(({ poolId }) => poolId === pool.id);
    const invites = facts.invites.filter(({ sharedId }) => sharedId === pool.id);
    if (own.length + invites.length === 0) return pool;
    const requests: ChatRequest[] = [];
    const partners = new Set(chats.map((it) => it.partner.userId));
    const unseen = new Set<Entry>(invites.map(({ whisper }) => whisper));
    for (const { partner, messages } of own) {
      if (partners.has(partner)) for (const it of messages) unseen.add(it);
      const offered =
        !partners.has(partner) && invites.findLast((it) => it.other === partner && isRequest(it));
      if (!offered) continue;
      const { whisper: invite, poolId, kind } = offered;
      if (memberIn([pool], partner)) requests.push({ invite, poolId, messages });
      if (kind === 'released') unseen.delete(invite);
    }
    const hidden = [...unseen];
    const ids = new Set(hidden.map(({ id }) => id));
    // A message that is deleted in a chat must leave no trace in the shared pool.
    const isHidden = ({ id, kind }: Entry) =>
      ids.has(id) || (kind === 'retracted' && wasWhisper(pool.id, id));
    const rest = <E extends Entry>(entries: readonly E[]) =>
      entries.filter((it) => !isHidden(it)).map((it) => this.#whispers.shown(it, own, 'pool'));
    const { earlier, late } = pool;
    return {
      ...pool,
      entries: rest(pool.entries),
      files: rest(pool.files),
      ...(late && { late: rest(late) }),
      ...(earlier && { earlier: { ...earlier, entries: rest(earlier.entries) } }),
      ...(requests.length > 0 && { chatRequests: requests }),
      unread: pool.unread - countUnread(pool, hidden),
    };
  }

  #cachedChatView(pool: PoolView, facts: ChatFacts, pools: ReadonlyMap<Id, PoolView>): PoolView {
    const { partner, state, threads, replaces } = facts;
    const used = threads.flatMap(({ poolId }) => pools.get(poolId) ?? []);
    const near = memberIn([pool, ...used], partner.userId);
    const known =
      near && !near.isNameUnknown
        ? near
        : memberIn([pool, ...used, ...pools.values()], partner.userId);
    const from = [
      ...[
        state,
        known,
        this.#sharesName(known ?? partner),
        ...replaces.map((id) => pools.get(id) ?? id),
      ],
      ...threads.flatMap(({ invites, messages }) => [...invites, ...messages]),
      // If all of a chat's whispers are read, the chat's row in the list does not depend on the pool that stores them.
      ...used.filter(
        (it) =>
          !pool.isAsleep ||
          state !== 'open' ||
          threads.some(({ messages }) => countUnread(it, messages) > 0),
      ),
    ];
    const built = this.#built.get(pool);
    if (built !== undefined && reuseItems(built.from, from) === built.from) return built.view;
    const view = reuseParts(
      this.#last.get(pool.id),
      this.#buildChatView(pool, facts, pools, known),
    );
    this.#built.set(pool, { from, view });
    return view;
  }

  #buildChatView(
    pool: PoolView,
    facts: ChatFacts,
    pools: ReadonlyMap<Id, PoolView>,
    known?: MemberView,
  ) {
    const { state, replaces, copies, threads } = facts;
    const { userId } = facts.partner;
    const whispered = threads
      .filter(({ messages }) => messages.length > 0)
      .map(({ poolId, messages }): ForeignEntries[number] => {
        const source = pools.get(poolId);
        // In an open chat the partner is a member, so the chat's own `ignored` already hides a blocked partner.
        const isBlocked = state !== 'open' && source?.ignored[userId]?.how === 'blocked';
        const wanted = messages.filter((it) => (it.mine || !isBlocked) && !copyOf(copies, it));
        return [source ?? {}, wanted.map((it) => this.#whispers.shown(it, threads, 'chat'))];
      });
    const replaced = replaces.flatMap((id) => pools.get(id) ?? []);
    const foreign: ForeignEntries = [
      ...whispered,
      ...replaced.map((it) => [it, it.entries.filter(isTextOrFile)] as const),
    ];
    const { name, hue, hasInventedName, isNameUnknown } = known ?? facts.partner;
    const unsure = {
      ...(hasInventedName && { hasInventedName }),
      ...(isNameUnknown && { isNameUnknown }),
    };
    const {
      picture: _picture,
      hasInventedName: _isInvented,
      ...merged
    } = withForeignEntries(withReliableDeliveryStatuses(pool, facts, pools), foreign);
    const awaitsFirst =
      state === 'starting' &&
      facts.invites.some((it) => it.kind === 'chat' && !it.whisper.mine) &&
      merged.entries.length === 0;
    const last = this.#last.get(pool.id);
    const isShared = !isNameUnknown && this.#sharesName({ userId, name });
    const distinct = isShared && { distinctName: withFingerprint({ userId, name }) };
    const partner = { userId, name, hue, ...distinct, ...unsure };
    // A push may deliver a message before the partner's name has arrived in this pool.
    const lacksName = facts.partner.isNameUnknown && !isNameUnknown;
    const entries = lacksName
      ? merged.entries.map((it) => (it.author.userId === userId ? { ...it, author: partner } : it))
      : merged.entries;
    return {
      ...merged,
      entries: this.#whispers.inPlace(entries, copies, loadedFromMs(pool)),
      files: this.#whispers.inPlace(merged.files, copies, 0),
      ...{ name, hue, ...(known?.picture && { picture: known.picture }) },
      ...((state === 'starting' || (state === 'open' && lacksName)) &&
        known && { members: reuseIfEqual(last?.members, withPartner(pool.members, known)) }),
      chat: reuseIfEqual(last?.chat, {
        partner,
        state,
        replaces,
        ...(awaitsFirst && { awaitsFirst }),
        ...(state === 'starting' && joinsOnRequest(known) && { needsAccepting: true as const }),
      }),
    };
  }
}

function withRequests(pool: PoolView, all: readonly Invite[]): PoolView {
  const here = all.filter(({ sharedId }) => sharedId === pool.id);
  const newest = new Map(here.map(({ poolId, whisper }) => [poolId, whisper]));
  return newest.size > 0 ? { ...pool, poolRequests: [...newest.values()] } : pool;
}

/**
 * [CHAT-8] Messages are not shown as uploaded while the invite has not left this device, because the partner cannot
 * download them without the invite.
 */
function withReliableDeliveryStatuses(
  pool: PoolView,
  facts: ChatFacts,
  pools: ReadonlyMap<Id, PoolView>,
) {
  if (facts.hasPartner || pool.mailbox === undefined) return pool;
  const invite = facts.invites.findLast(({ poolId }) => poolId === pool.id);
  const shared = invite && pools.get(invite.sharedId);
  const isSent = shared && deliveryStatus(invite.whisper, shared)?.state !== 'here';
  return isSent ? pool : { ...pool, mailbox: { ...pool.mailbox, uploaded: {} } };
}

/**
 * Finds a member in any of these pools, preferring a pool that knows the name. The partner's name and picture arrive in
 * the chat's own pool only after both people have used it.
 */
function memberIn(pools: readonly PoolView[], userId: Id): MemberView | undefined {
  let first: MemberView | undefined;
  for (const { members } of pools) {
    const found = members.find((it) => it.userId === userId);
    if (found !== undefined && !found.isNameUnknown) return found;
    first ??= found;
  }
  return first;
}

function withPartner(members: readonly MemberView[], partner: MemberView): readonly MemberView[] {
  return [...members.filter(({ isMe }) => isMe), { ...partner, role: 'owner', isRemovable: false }];
}

/**
 * Returns the time at which the loaded part of a long history begins. The chat leaves out older entries from its other
 * pools, because the messages between those and the loaded part would be missing.
 */
function loadedFromMs({ hasOlder, entries }: PoolView): number {
  return hasOlder ? (entries[0]?.timeMs ?? 0) : 0;
}

function withForeignEntries(pool: PoolView, foreign: ForeignEntries): PoolView {
  const own = pool.entries.filter(({ kind }) => kind !== 'joined');
  const added = foreign.flatMap(([, entries]) => entries);
  const fromMs = loadedFromMs(pool);
  const views = [pool, ...foreign.map(([source]) => source)];
  const unread = foreign.reduce(
    (sum, [it, entries]) => sum + countUnread(it, entries),
    pool.unread,
  );
  const mailboxes = views.flatMap(({ mailbox }) => mailbox ?? []);
  const unpushed = views.flatMap((it) => it.unpushed ?? []);
  return {
    ...pool,
    entries: byTime(
      added.filter(({ timeMs }) => timeMs >= fromMs),
      own,
    ),
    files: byTime(
      added.filter((it) => it.kind === 'file'),
      pool.files,
    ),
    unread,
    ...(unread > 0 && { unreadRuns: Object.assign({}, ...views.map((it) => it.unreadRuns)) }),
    ...(unpushed.length > 0 && { unpushed }),
    ...(mailboxes.length > 0 && {
      mailbox: {
        isOn: false,
        ...pool.mailbox,
        uploaded: Object.assign({}, ...mailboxes.map((it) => it.uploaded)),
        files: Object.assign({}, ...mailboxes.map((it) => it.files)),
      },
    }),
  };
}

function byTime<E extends Entry>(added: readonly E[], own: readonly E[]): readonly E[] {
  return added.length === 0 ? own : [...added, ...own].sort((a, b) => a.timeMs - b.timeMs);
}

function countUnread(pool: Source, entries: readonly Entry[]): number {
  return entries.filter(({ id }) => isUnread(pool, id)).length;
}

/** Returns `next` with those parts of `before` that have not changed, or `before` itself if nothing has. */
function reuseParts(before: PoolView | undefined, next: PoolView): PoolView {
  if (before === undefined) return next;
  const { earlier, mailbox, unreadRuns, chatRequests, poolRequests, unpushed } = next;
  const earlierEntries = reuseItems(before.earlier?.entries, earlier?.entries ?? []);
  return reuseIfSameFields(before, {
    ...next,
    entries: reuseItems(before.entries, next.entries),
    files: reuseItems(before.files, next.files),
    ...(earlier && {
      earlier: reuseIfSameFields(before.earlier, { ...earlier, entries: earlierEntries }),
    }),
    ...(chatRequests && { chatRequests: reuseIfEqual(before.chatRequests, chatRequests) }),
    ...(poolRequests && { poolRequests: reuseItems(before.poolRequests, poolRequests) }),
    ...(unpushed && { unpushed: reuseIfEqual(before.unpushed, unpushed) }),
    ...(next.chat && mailbox && { mailbox: reuseIfEqual(before.mailbox, mailbox) }),
    ...(next.chat && unreadRuns && { unreadRuns: reuseIfEqual(before.unreadRuns, unreadRuns) }),
  });
}

function reuseItems<T>(before: readonly T[] | undefined, next: readonly T[]): readonly T[] {
  const isSame = before?.length === next.length && next.every((it, at) => it === before[at]);
  return isSame ? before : next;
}
