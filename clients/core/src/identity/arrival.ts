// Parses the URL fragment with which the page was opened. The fragment contains a secret, so it is kept in memory only,
// and is removed from the address bar once it is used or declined.

import {
  type Bytes,
  decodeInviteLink,
  decodePairingLink,
  fromBase64url,
  fromHex,
  type InviteLink,
  type PairingLink,
  toCleanLine,
  toHex,
} from '@rockpool/protocol';
import { type Text, textIn, type Worded, worded } from '../base/text/wording.ts';
import type { Arrival, InviteNames } from '../view/client.ts';
import { possibleSecrets } from './link-secrets.ts';
import { say } from './texts.ts';

export type ArrivalSecret =
  | { readonly kind: 'none' }
  | { readonly kind: 'firstAdmin'; readonly token: Bytes }
  /** `refusal` says why the invite can no longer be used. A member who signs in may still open the invite's pool. */
  | ({
      readonly kind: 'invite';
      readonly invite: InviteLink;
      readonly refusal?: string;
    } & Worded<'refusal'>)
  /** This kind stands for an invite to a pool of which the person is already a member. */
  | { readonly kind: 'member'; readonly poolId: string }
  | { readonly kind: 'newDevice'; readonly link: PairingLink }
  /** The CLI prints this link when a change needs a passkey, and so a browser. `deviceId` is the device to remove. */
  | { readonly kind: 'account'; readonly deviceId?: string }
  | Broken;

type Broken = Extract<Arrival, { readonly kind: 'broken' }>;

const ADMIN = 'admin=';
const DEVICE = 'device=';
const ACCOUNT = 'account=';
const TOKEN_BYTES = 32;
const DEVICE_ID_BYTES = 32;

export function readArrival(fragment: string): ArrivalSecret {
  if (fragment === '') return { kind: 'none' };
  const read = possibleSecrets(fragment).map(readSecret);
  return read.find(({ kind }) => kind !== 'broken') ?? read[0] ?? { kind: 'none' };
}

function broken(reason: Text): Broken {
  return { kind: 'broken', ...worded({ reason }) };
}

const NEWER_LINK = broken(say('brokenLink.newer'));

function readSecret(fragment: string): ArrivalSecret {
  if (fragment.startsWith(ADMIN)) {
    const text = fragment.slice(ADMIN.length);
    const token = fromBase64url(text) ?? new Uint8Array(0);
    if (token.length === TOKEN_BYTES) return { kind: 'firstAdmin', token };
    const hex = fromHex(text);
    if (hex?.length === TOKEN_BYTES) return { kind: 'firstAdmin', token: hex };
    return broken(say('brokenLink.firstAdmin'));
  }
  if (fragment.startsWith(DEVICE)) {
    const link = decodePairingLink(fragment.slice(DEVICE.length));
    if (!link.ok && link.isNewer) return NEWER_LINK;
    return link.ok ? { kind: 'newDevice', link: link.value } : broken(say('brokenLink.newDevice'));
  }
  if (fragment.startsWith(ACCOUNT)) {
    const deviceId = fragment.slice(ACCOUNT.length);
    if (deviceId === 'devices') return { kind: 'account' };
    return fromHex(deviceId)?.length === DEVICE_ID_BYTES
      ? { kind: 'account', deviceId }
      : broken(say('brokenLink.account'));
  }
  const invite = decodeInviteLink(fragment);
  if (!invite.ok && invite.isNewer) return NEWER_LINK;
  return invite.ok ? { kind: 'invite', invite: invite.value } : broken(say('brokenLink.invite'));
}

export function arrivalView(secret: ArrivalSecret): Arrival {
  switch (secret.kind) {
    case 'none':
    case 'member':
    case 'broken':
    case 'account':
      return secret;
    case 'firstAdmin':
      return { kind: 'firstAdmin' };
    case 'newDevice':
      return { kind: 'newDevice' };
    case 'invite': {
      if (secret.refusal !== undefined) return broken(textIn(secret, 'refusal'));
      const [, id] = secret.invite.pool;
      const names = namesOfInvite(secret.invite);
      return { kind: 'invite', poolId: toHex(id), ...(names && { names }) };
    }
  }
}

/** Returns undefined if the link has no name that can be shown. */
export function namesOfInvite(link: Pick<InviteLink, 'name' | 'by'>): InviteNames | undefined {
  const [pool, by] = [toCleanLine(link.name ?? ''), toCleanLine(link.by ?? '')];
  return pool || by ? { ...(pool && { pool }), ...(by && { by }) } : undefined;
}
