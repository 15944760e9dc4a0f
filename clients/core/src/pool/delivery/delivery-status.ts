// How far a message of this person has come. It claims only what the view proves.

import { recordPlace } from '../../records/logs/entry-id.ts';
import type { FileEntry, Id, TextEntry } from '../../view/entries.ts';
import type { PoolMailbox } from '../../view/mailbox.ts';
import type { PoolView } from '../../view/pool.ts';
import { has } from '../unread/runs.ts';

export interface DeliveryStatus {
  /**
   * - `here`: no recipient is known to have it, and it is not in the mailbox.
   * - `left`: it is left in the mailbox.
   * - `delivered`: at least one recipient has all of it.
   * - `seen`: it is delivered, and somebody has said that they have seen it.
   */
  readonly state: 'here' | 'left' | 'delivered' | 'seen';
  /** The recipients who are known to have it: members or, in "My devices", devices. */
  readonly reached: readonly Id[];
  /** Those for whom it waits. Somebody of whom nothing is known is in neither list, as is everybody in a pool of over 100. */
  readonly awaited: readonly Id[];
  /** No recipient is missing from `reached`. */
  readonly isWithAll: boolean;
  /** All of it is in the mailbox, also if some have it already. */
  readonly isUploaded: boolean;
  /** It has no recipient, and all of it is in the pool's backup. */
  readonly isBackedUp?: true;
  /** Somebody would not be notified of it if this device stopped now, so the person must not take it for sent. */
  readonly isUnpushed?: true;
  /** The number of other devices that are known to have all of it, including the person's own. */
  readonly copies: number;
}

type Message = TextEntry | FileEntry;
type Pool = Pick<
  PoolView,
  'id' | 'members' | 'delivery' | 'mailbox' | 'unpushed' | 'backup' | 'mailEndedMs'
>;
type Reach = Pick<DeliveryStatus, 'reached' | 'awaited' | 'copies'> & {
  readonly isDelivered: boolean;
  /** The number of recipients. */
  readonly all: number;
};

/** Undefined for the messages of others, and for one of which only the device that has sent it knows more. */
export function deliveryStatus(entry: Message, pool: Pool): DeliveryStatus | undefined {
  if (!entry.mine) return undefined;
  const ofRecord = recordReach(entry, pool);
  const { isDelivered, all, ...reach } =
    entry.kind === 'file' ? contentReach(entry, pool, ofRecord) : ofRecord;
  const isUploaded = isInMailbox(entry, pool);
  const isKnown = entry.kind === 'text' || entry.transfer.isUnsent || !ofRecord.isDelivered;
  if (!isDelivered && !isUploaded && (!isKnown || mayBeRestored(entry, pool))) return undefined;
  // Whoever has seen the card of a file, or a text before its edit, may still lack the message.
  const isSeen = isDelivered && (entry.seenBy?.length ?? 0) > 0;
  const state = isSeen ? 'seen' : isDelivered ? 'delivered' : isUploaded ? 'left' : 'here';
  const isWithAll = all > 0 && reach.reached.length === all;
  const isUnpushed = !isWithAll && pool.unpushed?.includes(entry.id);
  // The partner of a new chat is listed as a member, but is no recipient until they join.
  const isBackedUp = all === 0 && pool.members.length === 1 && isInBackup(entry, pool);
  const flags = { ...(isUnpushed && { isUnpushed }), ...(isBackedUp && { isBackedUp }) };
  return { state, ...reach, isWithAll, isUploaded, ...flags };
}

/** The mark, if its state is `here`. It is for passes over all messages, and leaves the recipients of mailed ones uncounted. */
export function statusIfHere(entry: Message, pool: Pool): DeliveryStatus | undefined {
  const status = entry.mine && !isInMailbox(entry, pool) ? deliveryStatus(entry, pool) : undefined;
  return status?.state === 'here' ? status : undefined;
}

/** Only the device that has written a message knows who has got it, and that may be lost, or may have missed the receipts. */
function mayBeRestored(
  { deviceId, timeMs }: Message,
  { backup, members, mailEndedMs = 0 }: Pool,
): boolean {
  if (!backup?.isOn || backup.error) return false;
  if (timeMs < mailEndedMs) return true;
  return (
    members.find(({ isMe }) => isMe)?.devices.find(({ isThis }) => isThis)?.deviceId !== deviceId
  );
}

/** Who has the text with its newest edit, or the card of the file. */
function recordReach(entry: Message, { id, members, delivery = [] }: Pool): Reach {
  const copies = entry.heldByOthers;
  if (entry.whisperTo !== undefined) {
    const to = [entry.whisperTo.userId];
    const [reached, awaited] = copies > 0 ? [to, []] : [[], to];
    return { reached, awaited, copies, all: 1, isDelivered: copies > 0 };
  }
  const [logKey, seq] = recordPlace(entry.id);
  // A newcomer from whom the message is hidden stores its header only, and is no recipient.
  const recipients = delivery.filter(({ hiddenBeforeMs = 0 }) => entry.timeMs >= hiddenBeforeMs);
  const [holding, lacking]: [Id[], Id[]] = [[], []];
  for (const { id, lengths } of recipients) {
    const length = lengths?.[logKey];
    if (length !== undefined) (seq < length ? holding : lacking).push(id);
  }
  // The lengths say nothing of an edit, which is in another log.
  const isEdited = entry.kind === 'text' && entry.versions !== undefined;
  const reached = isEdited ? [] : holding;
  const isOwnPool = id === entry.author.userId;
  const ownDevices = members.find(({ isMe }) => isMe)?.devices.length ?? 1;
  // More copies than the person has other devices prove that somebody else has one.
  const isDelivered = reached.length > 0 || copies > (isOwnPool ? 0 : ownDevices - 1);
  const isSeen = !isEdited && (entry.seenBy?.length ?? 0) > 0;
  const awaited = lacking.filter((it) => !entry.seenBy?.includes(it));
  return { reached, awaited, copies, all: recipients.length, isDelivered: isDelivered || isSeen };
}

/** Who has the card and the content of the file. */
function contentReach({ transfer }: FileEntry, { members }: Pool, card: Reach): Reach {
  const { holders = [], delivery } = transfer;
  const hasContent = (id: Id) =>
    holders.includes(id) ||
    members.some(
      ({ userId, devices }) => userId === id && devices.some((it) => holders.includes(it.deviceId)),
    );
  const isDelivered = card.isDelivered && delivery.devices > 0;
  return {
    isDelivered,
    all: card.all,
    reached: isDelivered ? card.reached.filter((id) => card.all === 1 || hasContent(id)) : [],
    // After a start, a device knows that somebody has had the content, but not who.
    awaited: isDelivered ? card.awaited : [...card.reached, ...card.awaited],
    copies: holders.length,
  };
}

function isInMailbox(entry: Message, { mailbox }: Pool): boolean {
  const hasContent = entry.kind === 'text' || mailbox?.files[entry.id]?.state === 'left';
  return hasContent && hasRecord(mailbox?.uploaded, entry);
}

function isInBackup(entry: Message, { backup }: Pool): boolean {
  const hasContent = entry.kind === 'text' || backup?.files?.includes(entry.id) === true;
  return hasContent && hasRecord(backup?.saved, entry);
}

function hasRecord(logs: PoolMailbox['uploaded'] | undefined, entry: Message): boolean {
  const [logKey, seq] = recordPlace((entry.kind === 'text' && entry.editId) || entry.id);
  return has(logs?.[logKey] ?? [], seq);
}
