// Handles the frames of two devices that are being paired, so that one can add the other to its account, or send it a
// text or a file link (a hand-over).

import { type ClientFrame, readPairingCode, refuse } from '@rockpool/protocol';
import { countPairingTry } from '../../commands/count-pairing-try.ts';
import type { Answer, RefusedAnswer, Session } from '../session.ts';
import type { GatewayContext } from './gateway-context.ts';

type Frame<T extends ClientFrame['type']> = Extract<ClientFrame, { type: T }>;
type Handled = Promise<Answer | RefusedAnswer>;

export async function handleRendezvous(
  { pairings }: GatewayContext,
  session: Session,
  { type }: Frame<'rendezvous' | 'handOver'>,
): Handled {
  // The socket may have closed while the rate limits were checked. Its pairing would then never be removed.
  if (session.ended) return refuse('LINK_ENDED', 'the socket has closed');
  const opened = pairings.openCode(session, type === 'handOver' ? 'handOver' : 'device');
  return opened.ok ? { type: 'rendezvous', ...opened.value } : opened;
}

/** To limit guessing, the attempt is counted in the Raft log before the client learns whether the code exists. */
export async function handleMeet(
  { commands, pairings }: GatewayContext,
  session: Session,
  frame: Frame<'meet'>,
): Handled {
  const code = readPairingCode(frame.code);
  if (code !== frame.code) return refuse('LINK_UNKNOWN', 'the code is invalid');
  if (pairings.has(session)) return refuse('LINK_BUSY', 'this socket is already pairing a device');
  const { device } = session.state;
  if (device === undefined)
    return refuse('AUTH_REQUIRED', 'no device has authenticated on this socket');
  const counted = await countPairingTry(commands, device);
  if (!counted.ok) return counted;
  if (session.ended) return refuse('LINK_ENDED', 'the socket has closed');
  const met = await pairings.meet(session, code);
  if (!met.ok) return met;
  const { address, nearby } = met.value;
  return { type: 'meeting', address, nearby: nearby ? 1 : 0 };
}

/** [NEAR-5] Hand-over codes are shorter than the codes of new devices, so neither kind can be used as the other. */
export async function handleTakeOver(
  { pairings }: GatewayContext,
  session: Session,
  { code }: Frame<'takeOver'>,
): Handled {
  if (!/^\d{6}$/.test(code)) return refuse('LINK_UNKNOWN', 'the code is invalid');
  if (session.ended) return refuse('LINK_ENDED', 'the socket has closed');
  // Unlike `meet`, the answer leaves out the other device's IP address, because this client needs no account.
  const met = await pairings.meet(session, code);
  return met.ok ? { type: 'ok' } : met;
}

export async function handlePass(
  { pairings }: GatewayContext,
  session: Session,
  frame: Frame<'pass'>,
): Handled {
  const passed = await pairings.pass(session, frame.body);
  return passed.ok ? { type: 'ok' } : passed;
}

export async function handlePart({ pairings }: GatewayContext, session: Session): Handled {
  pairings.leave(session);
  return { type: 'ok' };
}
