// [WEL-4] [WEL-5] Uploads to the welcomes the records that the mailbox namespace does not list yet.

import { encodeCbor, toHex } from '@rockpool/protocol';
import { MAILBOX_ITEMS_PER_PUT_MAX } from '@rockpool/protocol/limits';
import type { MailboxItem } from '@rockpool/protocol/mailbox';
import { Cipher } from '../../mailbox/cipher.ts';
import type { FreshChains } from '../../mailbox/fresh-chains.ts';
import { FOR_ALL } from '../../mailbox/key-rules.ts';
import type { Components } from '../../mailbox/mail/components.ts';
import { lifeOf } from '../../mailbox/upload-records.ts';
import { type StoredRecord, sizeOf } from '../../records/logs/device-log.ts';
import { isPartOfMessage } from '../../records/logs/expiring-relations.ts';
import type { Content, Contents } from './contents.ts';
import { Listing, placeOf, SECRET_BYTES, secretInfo, welcomesIn } from './forms.ts';
import { givesHistory, type Invite, invitesToFill, leaversSince } from './invites.ts';
import { MESSAGE_ITEMS_MAX, WELCOME_PUT_BYTES } from './limits.ts';

type Due = Content & { readonly place: ReturnType<typeof placeOf> };

/** Uploads one batch of the records that a welcome lacks. Resolves with false if there was nothing to upload. */
export async function uploadSome(
  components: Components,
  contents: Contents,
  chains: FreshChains,
): Promise<boolean> {
  const invites = invitesToFill(components);
  if (invites.length === 0) return false;
  const withHistory = invites.filter((invite) => givesHistory(components.openPool, invite));
  const [standing, recent] = await Promise.all([
    contents.standing(),
    withHistory.length > 0 ? contents.recent() : [],
  ]);
  // Pictures go last, because they are large and matter less than messages.
  const isPicture = ({ record }: Content) => record.header.kind === 'picture';
  const [first, last] = [standing.filter((it) => !isPicture(it)), standing.filter(isPicture)];
  const listings = welcomesIn(components.namespace);
  for (const invite of invites) {
    const all = [...first, ...(withHistory.includes(invite) ? recent : []), ...last];
    const due = nextDue(components, invite, listings.get(invite.seq) ?? new Listing(), all);
    if (due.length === 0) continue;
    // A revocation in a former member's chain must stop the upload. Neither the nodes nor the mailbox keys would tell
    // this device of one, so those chains are fetched first.
    await chains.read(leaversSince(components.openPool, invite));
    await put(components, invite, due);
    return true;
  }
  return false;
}

function nextDue(
  components: Components,
  invite: Invite,
  listing: Listing,
  all: readonly Content[],
) {
  const { openPool, counts } = components;
  const tagFor = ({ logKey }: StoredRecord) => invite.tagOf(logKey);
  // The map removes duplicates: `all` can have a header twice, if both a member's name and a message need it to be
  // verified against their log.
  const due = new Map<string, Due>();
  let messages = listing.messageItems;
  let bytes = 0;
  for (const content of all) {
    if (bytes >= WELCOME_PUT_BYTES || due.size >= MAILBOX_ITEMS_PER_PUT_MAX) break;
    const { layer, record, message } = content;
    const { seq, kind } = record.header;
    const of = message && isPartOfMessage(kind) && ([tagFor(message), message.header.seq] as const);
    const label = { invite: invite.seq, layer, log: tagFor(record), ...(of && { of }) };
    if (listing.has(layer, label.log, seq) || listing.isDeleted(label, seq)) continue;
    const isOwnWork = openPool.isOwner || openPool.authors.authorOf(record) === openPool.userId;
    if (!isOwnWork || lifeMsOf(components, invite, content) <= 0) continue;
    const place = placeOf(label, seq);
    if (counts.records.missing(toHex(place.name), [seq, seq + 1], []).length === 0) continue;
    // An edit is uploaded even beyond the limit, or new members would read text that its author has replaced.
    const isCorrection = kind === 'edit' && of && listing.has('messages', ...of);
    if (message && messages++ >= MESSAGE_ITEMS_MAX && !isCorrection) continue;
    due.set(`${toHex(place.name)}/${seq}`, { ...content, place });
    bytes += sizeOf(record);
  }
  return [...due.values()];
}

/** [WEL-6] Returns how much longer the welcome may keep the record, in milliseconds. */
function lifeMsOf(
  { openPool }: Components,
  invite: Invite,
  { layer, record, message }: Content,
): number {
  const leftMs = Math.floor(invite.expiry - openPool.deps.session.nowMs());
  if (layer !== 'headers' && openPool.logs.isDeleted(record)) return 0;
  if (message === undefined) return leftMs;
  if (!givesHistory(openPool, invite) || openPool.logs.isDeleted(message)) return 0;
  return Math.min(leftMs, lifeOf(openPool, message.header.ms));
}

async function put(components: Components, invite: Invite, due: readonly Due[]): Promise<void> {
  const { openPool, namespace, keys, counts } = components;
  const { platform } = openPool.deps;
  // The mailbox key is requested only for a side effect: this fetches any revocation that another device has seen.
  const key = await keys.forEncryption(FOR_ALL);
  const secret = platform.random.bytes(SECRET_BYTES);
  const encryptedSecret = await platform.crypto.encrypt(invite.key, secret, secretInfo(invite));
  const cipher = new Cipher(platform, invite.hash, secret);
  const encrypted = await Promise.all(
    due.map(({ place, record }) => cipher.encrypt(place, [encodeCbor(record.wire)])),
  );
  keys.checkEncryption([key]);
  const items = due.flatMap((it, at): MailboxItem[] => {
    const lifeMs = lifeMsOf(components, invite, it);
    return lifeMs > 0
      ? [{ ...it.place, lifeMs, data: encodeCbor([encryptedSecret, encrypted[at]]) }]
      : [];
  });
  if (items.length === 0 || !invitesToFill(components).some(({ seq }) => seq === invite.seq))
    return;
  await namespace.put(items);
  for (const { name, from, to } of items) counts.records.add(toHex(name), [from, to]);
}
