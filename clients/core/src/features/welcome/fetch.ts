// [WEL-7] Opens the welcome of a link, and hands its records to the pool, which verifies them.

import {
  findFormerMember,
  isOfSecondLog,
  toHex,
  type WireRecord,
  wireRecordShape,
} from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import type { Item } from '../../mailbox/box.ts';
import { Cipher } from '../../mailbox/cipher.ts';
import { decoded } from '../../mailbox/forms.ts';
import type { Parts } from '../../mailbox/mail/parts.ts';
import { itemShape, type Layer, secretInfo, welcomesIn } from './forms.ts';
import { givesHistory, type Invite, inviteWithKey } from './invites.ts';
import type { KeptLink } from './kept-links.ts';
import { SECRETS_TRIED_MAX, WELCOME_READ_BYTES_MAX } from './limits.ts';

interface Opened {
  readonly layer: Layer;
  readonly wire: WireRecord | undefined;
}

/** Resolves with false if some records must be tried again once the chains have grown. */
export async function fetchWelcome({ room, box }: Parts, link: KeptLink): Promise<boolean> {
  // The room of somebody who has joined again may have a listing from their earlier membership.
  if (findFormerMember(room.members.state, room.self.user)) await box.look();
  const invite = inviteWithKey(room, link.pub);
  const listing = invite && welcomesIn(box).get(invite.seq);
  if (invite === undefined || listing === undefined) return true;
  const labels = new Map(
    listing.of('standing', 'headers', 'messages').map((it) => [it.stream, it]),
  );
  const open = openerOf(room.host.platform, link, invite);
  const opening: Promise<Opened>[] = [];
  let bytes = 0;
  for await (const [stream, items] of box.readAll([...labels.keys()])) {
    const label = labels.get(stream);
    bytes += items.reduce((sum, { data }) => sum + data.length, 0);
    if (label === undefined || bytes > WELCOME_READ_BYTES_MAX) break;
    for (const item of items.filter(({ from }) => !listing.isDeleted(label, from)))
      opening.push(open(item).then((wire) => ({ layer: label.layer, wire })));
  }
  const opened = await Promise.all(opening);
  const receive = async (layer: Layer) => {
    const wires = distinct([...wiresOf(opened, 'headers'), ...wiresOf(opened, layer)]);
    // Second logs say how to read the others.
    const second = await room.peers.sync.receive(
      wires.filter(({ record }) => isOfSecondLog(record)),
    );
    const first = await room.peers.sync.receive(
      wires.filter(({ record }) => !isOfSecondLog(record)),
    );
    return !second.needsChains && !first.needsChains;
  };
  const hasStanding = await receive('standing');
  return (!givesHistory(room, invite) || (await receive('messages'))) && hasStanding;
}

/** The function resolves with undefined for an item that was not sealed to this link for its place. */
export function openerOf(
  platform: Pick<Platform, 'crypto' | 'random'>,
  pair: Pick<KeptLink, 'priv' | 'pub'>,
  invite: Pick<Invite, 'hash'>,
): (item: Item) => Promise<WireRecord | undefined> {
  const ciphers = new Map<string, Promise<Cipher | undefined> | undefined>();
  return async (item) => {
    const [sealedSecret, sealed] = decoded(item.data, itemShape) ?? [];
    if (sealedSecret === undefined || sealed === undefined) return undefined;
    const id = toHex(sealedSecret);
    if (!ciphers.has(id) && ciphers.size < SECRETS_TRIED_MAX) {
      const cipher = platform.crypto
        .open?.(pair, sealedSecret, secretInfo(invite))
        .then((secret) => secret && new Cipher(platform, invite.hash, secret));
      ciphers.set(id, cipher);
    }
    return decoded(await (await ciphers.get(id))?.open(item, sealed), wireRecordShape);
  };
}

function wiresOf(opened: readonly Opened[], layer: Layer): readonly WireRecord[] {
  return opened.flatMap((it) => (it.layer === layer && it.wire ? [it.wire] : []));
}

/** Of two copies of a record, the later one stays. */
function distinct(wires: readonly WireRecord[]): readonly WireRecord[] {
  return [...new Map(wires.map((wire) => [toHex(wire.record), wire])).values()];
}
