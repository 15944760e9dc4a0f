// [WEL-7] Decrypts the welcome of an invite link, and passes its records to the pool, which verifies them.

import {
  type Bytes,
  equalBytes,
  findFormerMember,
  isOfSecondLog,
  toHex,
  type WireRecord,
  wireRecordSchema,
} from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { Cipher } from '../../mailbox/cipher.ts';
import { decoded } from '../../mailbox/forms.ts';
import type { Components } from '../../mailbox/mail/components.ts';
import type { Item } from '../../mailbox/namespace.ts';
import { itemSchema, type Layer, SECRET_BYTES, secretInfo, welcomesIn } from './forms.ts';
import { givesHistory, type Invite, inviteAt, inviteWithKey } from './invites.ts';
import type { StoredInviteKey } from './kept-links.ts';
import { SECRETS_TRIED_MAX, WELCOME_READ_BYTES_MAX } from './limits.ts';
import {
  forgetSecrets,
  type Secrets,
  sharedSecrets,
  shareSecrets,
  TAIL_BYTES,
} from './shared-secrets.ts';

interface Opened {
  readonly layer: Layer;
  readonly wire: WireRecord | undefined;
}

/** Resolves with false if some records cannot be verified until this device has fetched newer chain entries. */
export async function fetchWelcome(
  components: Components,
  link: StoredInviteKey,
): Promise<boolean> {
  const { openPool, namespace } = components;
  // If this person has rejoined, the open pool may still have a listing from the earlier membership.
  if (findFormerMember(openPool.members.state, openPool.self.user)) await namespace.list();
  const invite = inviteWithKey(openPool, link.pub);
  if (invite === undefined) return true;
  const { platform } = openPool.deps;
  const secrets: Secrets[number][] = [];
  const open = openerOf(platform, invite, async (encrypted) => {
    const secret = await platform.crypto.open?.(link, encrypted, secretInfo(invite));
    if (secret?.length === SECRET_BYTES) secrets.push([encrypted.slice(-TAIL_BYTES), secret]);
    return secret;
  });
  const isDownloaded = await read(components, invite, open);
  if (secrets.length > 0) await shareSecrets(openPool, invite.seq, secrets);
  return isDownloaded;
}

/** [WEL-8] Works like `fetchWelcome`, but uses the secrets that another device of this person has decrypted. */
export async function fetchSharedWelcome(
  components: Components,
  isLastTry: boolean,
): Promise<boolean> {
  const { openPool, namespace } = components;
  const shared = sharedSecrets(openPool);
  const invite = shared && inviteAt(openPool, shared.invite);
  if (shared === undefined) return true;
  if (invite === undefined) return false;
  const isListed = () => welcomesIn(namespace).has(invite.seq);
  // The cached listing may be from before this person joined, and so lack the welcome.
  if (!isListed()) await namespace.list();
  if (!isListed()) await forgetSecrets(openPool);
  if (!isListed() || shared.isRead) return true;
  const find = async (encrypted: Bytes) =>
    shared.secrets.find(([tail]) => equalBytes(tail, encrypted.subarray(-TAIL_BYTES)))?.[1];
  const isDownloaded = await read(
    components,
    invite,
    openerOf(openPool.deps.platform, invite, find),
  );
  // A pool that is closing accepts no records, so the welcome does not count as read then.
  if ((isDownloaded || isLastTry) && !openPool.scope.isClosed)
    await shareSecrets(openPool, invite.seq, shared.secrets);
  return isDownloaded;
}

async function read(
  { openPool, namespace }: Components,
  invite: Invite,
  open: ItemDecryptor,
): Promise<boolean> {
  const listing = welcomesIn(namespace).get(invite.seq);
  if (listing === undefined) return true;
  const labels = new Map(
    listing.of('standing', 'headers', 'messages').map((it) => [it.stream, it]),
  );
  const opening: Promise<Opened>[] = [];
  let bytes = 0;
  for await (const [stream, items] of namespace.readAll([...labels.keys()])) {
    const label = labels.get(stream);
    bytes += items.reduce((sum, { data }) => sum + data.length, 0);
    if (label === undefined || bytes > WELCOME_READ_BYTES_MAX) break;
    for (const item of items.filter(({ from }) => !listing.isDeleted(label, from)))
      opening.push(open(item).then((wire) => ({ layer: label.layer, wire })));
  }
  const opened = await Promise.all(opening);
  const receive = async (layer: Layer) => {
    const wires = distinct([...wiresOf(opened, 'headers'), ...wiresOf(opened, layer)]);
    // Records of second logs go first, because edits and settings affect how the messages of first logs are shown.
    const second = await openPool.peers.sync.receive(
      wires.filter(({ record }) => isOfSecondLog(record)),
    );
    const first = await openPool.peers.sync.receive(
      wires.filter(({ record }) => !isOfSecondLog(record)),
    );
    return !second.needsChains && !first.needsChains;
  };
  const hasStanding = await receive('standing');
  return (!givesHistory(openPool, invite) || (await receive('messages'))) && hasStanding;
}

/** Resolves with undefined for an item that was not encrypted to the invite link for the position at which it is stored. */
type ItemDecryptor = (item: Item) => Promise<WireRecord | undefined>;

export function openerOf(
  platform: Pick<Platform, 'crypto' | 'random'>,
  invite: Pick<Invite, 'hash'>,
  openSecret: (encrypted: Bytes) => Promise<Bytes | undefined>,
): ItemDecryptor {
  const ciphers = new Map<string, Promise<Cipher | undefined>>();
  return async (item) => {
    const [encryptedSecret, encrypted] = decoded(item.data, itemSchema) ?? [];
    if (encryptedSecret === undefined || encrypted === undefined) return undefined;
    const id = toHex(encryptedSecret);
    if (!ciphers.has(id) && ciphers.size < SECRETS_TRIED_MAX) {
      const cipher = openSecret(encryptedSecret).then(
        (secret) => secret && new Cipher(platform, invite.hash, secret),
      );
      ciphers.set(id, cipher);
    }
    return decoded(await (await ciphers.get(id))?.open(item, encrypted), wireRecordSchema);
  };
}

function wiresOf(opened: readonly Opened[], layer: Layer): readonly WireRecord[] {
  return opened.flatMap((it) => (it.layer === layer && it.wire ? [it.wire] : []));
}

/** If a record occurs twice, the later copy is kept. */
function distinct(wires: readonly WireRecord[]): readonly WireRecord[] {
  return [...new Map(wires.map((wire) => [toHex(wire.record), wire])).values()];
}
