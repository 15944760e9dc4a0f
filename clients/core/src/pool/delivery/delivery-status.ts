// Derives the delivery status of the user's own messages. The status claims only what the pool's view proves.

import { positionOfEntry } from '../../records/logs/entry-id.ts';
import type { FileEntry, Id, TextEntry } from '../../view/entries.ts';
import type { PoolMailbox } from '../../view/mailbox.ts';
import type { PoolView } from '../../view/pool.ts';
import { has } from '../unread/runs.ts';

export interface DeliveryStatus {
  /**
   * - `here`: no recipient is known to have the message, and it is not in the mailbox.
   * - `left`: the message has been uploaded to the mailbox.
   * - `delivered`: at least one recipient has the whole message.
   * - `seen`: the message is delivered, and somebody has reported seeing it.
   */
  readonly state: 'here' | 'left' | 'delivered' | 'seen';
  /** The recipients who are known to have the message: members or, in "My devices", devices. */
  readonly reached: readonly Id[];
  /**
   * The recipients who are known to lack the message. A recipient whose state is unknown is in neither `reached` nor
   * `awaited`. In a pool of over 100 members, the state of every recipient is unknown.
   */
  readonly awaited: readonly Id[];
  /** True if no recipient is missing from `reached`. */
  readonly isWithAll: boolean;
  /** True if the whole message is in the mailbox, even if some recipients have it already. */
  readonly isUploaded: boolean;
  /** Set if the message has no recipient, and the whole message is in the pool backup. */
  readonly isBackedUp?: true;
  /**
   * Set while a push notification about the message is still pending. If this device stopped, some recipient would not
   * be notified, so the message must not be shown as sent.
   */
  readonly isUnpushed?: true;
  /** The number of other devices that are known to have the whole message, including the user's own devices. */
  readonly copies: number;
}

type Message = TextEntry | FileEntry;
type Pool = Pick<
  PoolView,
  'id' | 'members' | 'delivery' | 'mailbox' | 'unpushed' | 'backup' | 'mailEndedMs'
>;
type DeliveryProgress = Pick<DeliveryStatus, 'reached' | 'awaited' | 'copies'> & {
  readonly isDelivered: boolean;
  /** The number of recipients. */
  readonly all: number;
};

/** Returns undefined for other people's messages, and for a message whose status is known only to the device that sent it. */
export function deliveryStatus(entry: Message, pool: Pool): DeliveryStatus | undefined {
  if (!entry.mine) return undefined;
  const ofRecord = recordReach(entry, pool);
  const { isDelivered, all, ...reach } =
    entry.kind === 'file' ? contentReach(entry, pool, ofRecord) : ofRecord;
  const isUploaded = isInMailbox(entry, pool);
  const isKnown = entry.kind === 'text' || entry.transfer.isUnsent || !ofRecord.isDelivered;
  if (!isDelivered && !isUploaded && (!isKnown || mayBeRestored(entry, pool))) return undefined;
  // A read receipt alone is not enough. The reader may have seen a file's message without downloading the file, or a
  // text before it was edited.
  const isSeen = isDelivered && (entry.seenBy?.length ?? 0) > 0;
  const state = isSeen ? 'seen' : isDelivered ? 'delivered' : isUploaded ? 'left' : 'here';
  const isWithAll = all > 0 && reach.reached.length === all;
  const isUnpushed = !isWithAll && pool.unpushed?.includes(entry.id);
  // The member count is checked too, because the partner of a new private chat is listed as a member but is not a
  // recipient until they join.
  const isBackedUp = all === 0 && pool.members.length === 1 && isInBackup(entry, pool);
  const flags = { ...(isUnpushed && { isUnpushed }), ...(isBackedUp && { isBackedUp }) };
  return { state, ...reach, isWithAll, isUploaded, ...flags };
}

/**
 * Returns the delivery status only if the message is neither delivered nor in the mailbox (`here`). For loops over all
 * messages this is faster than `deliveryStatus`, because it does not count the recipients of uploaded messages.
 */
export function statusIfHere(entry: Message, pool: Pool): DeliveryStatus | undefined {
  const status = entry.mine && !isInMailbox(entry, pool) ? deliveryStatus(entry, pool) : undefined;
  return status?.state === 'here' ? status : undefined;
}

/**
 * Returns true if the message may have been restored from the pool backup. Only the device that wrote a message knows
 * who has received it, and that device may be lost or may have missed the receipts.
 */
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

/** Returns who has the message's record: a text with its newest edit, or a file's message without the content. */
function recordReach(entry: Message, { id, members, delivery = [] }: Pool): DeliveryProgress {
  const copies = entry.heldByOthers;
  if (entry.whisperTo !== undefined) {
    const to = [entry.whisperTo.userId];
    const [reached, awaited] = copies > 0 ? [to, []] : [[], to];
    return { reached, awaited, copies, all: 1, isDelivered: copies > 0 };
  }
  const [logKey, seq] = positionOfEntry(entry.id);
  // A newcomer from whom the message is hidden stores only its header, and is not a recipient.
  const recipients = delivery.filter(({ hiddenBeforeMs = 0 }) => entry.timeMs >= hiddenBeforeMs);
  const [holding, lacking]: [Id[], Id[]] = [[], []];
  for (const { id, lengths } of recipients) {
    const length = lengths?.[logKey];
    if (length !== undefined) (seq < length ? holding : lacking).push(id);
  }
  // The recipients' log lengths say nothing about an edit, because the edit is in another log.
  const isEdited = entry.kind === 'text' && entry.versions !== undefined;
  const reached = isEdited ? [] : holding;
  const isOwnPool = id === entry.author.userId;
  const ownDevices = members.find(({ isMe }) => isMe)?.devices.length ?? 1;
  // If there are more copies than the user has other devices, somebody else must have a copy.
  const isDelivered = reached.length > 0 || copies > (isOwnPool ? 0 : ownDevices - 1);
  const isSeen = !isEdited && (entry.seenBy?.length ?? 0) > 0;
  const awaited = lacking.filter((it) => !entry.seenBy?.includes(it));
  return { reached, awaited, copies, all: recipients.length, isDelivered: isDelivered || isSeen };
}

/** Returns who has both a file's message and its content. `card` says who has the message. */
function contentReach(
  { transfer }: FileEntry,
  { members }: Pool,
  card: DeliveryProgress,
): DeliveryProgress {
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
    // After a restart, this device knows that somebody has received the content, but not who.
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
  const [logKey, seq] = positionOfEntry((entry.kind === 'text' && entry.editId) || entry.id);
  return has(logs?.[logKey] ?? [], seq);
}
