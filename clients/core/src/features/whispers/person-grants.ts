// [PER-9] Seals the key of a whisper to the person's key of its recipient, who may come back with another device.

import { accountHistory } from '../../identity/chains/account-history.ts';
import { UNHEARD_DEVICE_MS } from './limits.ts';
import { type Bytes, concatBytes, type Ref, toHex, utf8 } from '@rockpool/protocol';
import type { Room } from '../../pool/room.ts';
import type { HeldRecord, Position } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { WhisperKeys } from './whisper-keys.ts';

/** A grant for somebody without such a key looks the same, so that it does not give away the recipient. */
export async function writePersonGrant(room: Room, to: Ref, tag: Bytes, key: Bytes): Promise<void> {
  const { crypto, random } = room.host.platform;
  const [person] = (await room.personKeys.lookUp([to])) ?? [];
  const member = room.members.all().get(toHex(to[1]));
  const isSuspended = [...(member?.devices ?? [])].some(([id, { ending }]) => !ending && room.members.isRemoved(id));
  const slot =
    person && member && !isSuspended
      ? await crypto.seal(person.point, key, infoOf(room, tag))
      : await crypto.seal((await crypto.createInviteKey()).pub, random.bytes(key.length), infoOf(room, tag));
  await room.writeSecond('personGrant', { v: 1, tag, slot });
}

/** Resolves with the whispers that it may open, or with undefined if none of the person's keys opens it. */
export async function openPersonGrant(room: Room, keys: WhisperKeys, record: HeldRecord): Promise<readonly Position[] | undefined> {
  const body = secondBodyOf(record);
  if (body?.kind !== 'personGrant') return [];
  // What was written well after this device came has a slot for it. Trying would cost a key exchange for each of the person's keys.
  const chain = room.authors.chainOf(room.userId);
  const cameMs = chain?.links[accountHistory(chain).arrivedSeq.get(room.deviceId) ?? 0]?.time ?? 0;
  if (record.header.ms > cameMs + UNHEARD_DEVICE_MS) return [];
  for (const pair of room.personKeys.pairs.values()) {
    const key = await room.host.platform.crypto.open?.(pair, body.slot, infoOf(room, body.tag));
    if (key !== undefined) return keys.addGranted(room.authors.userOf(toHex(record.header.device)) ?? '', [[body.tag, key]]);
  }
  return undefined;
}

function infoOf({ ref }: Room, tag: Bytes): Bytes {
  return concatBytes(utf8('rockpool/person-grant/v1\0'), ref[1], tag);
}
