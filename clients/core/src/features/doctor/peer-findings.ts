// Turns connection measurements into findings in plain words.

import type { PathMeasurement } from '../../base/network/measurement.ts';
import { type Text, textIn, type Worded, worded } from '../../base/text/wording.ts';
import { bytesInWords } from '../../base/text/words.ts';
import { deviceInWords, type MemberDevice } from '../../view/device-in-words.ts';
import type { PathError } from '../../view/pool.ts';
import type { Tone } from './network-findings.ts';
import { say } from './texts.ts';

/** Describes an online device, with two measurements of its path if the device is connected. */
export interface MeasuredPeer {
  readonly deviceId: string;
  readonly kind: 'browser' | 'desktop' | 'phone' | 'anchor';
  readonly person: { readonly name: string; readonly hue: number };
  readonly pools: readonly string[];
  readonly path: 'direct' | 'relayed' | 'indirect' | 'connecting' | 'unreachable';
  readonly error?: PathError;
  /** This member's device relays the connection. Such a path has no measurements except `roundTripMs`. */
  readonly through?: MemberDevice;
  readonly roundTripMs?: number;
  readonly before?: PathMeasurement;
  readonly after?: PathMeasurement;
  /** This share of small probe messages, from 0 to 1, got no reply. */
  readonly lost?: number;
  /** This much time passed between the measurements `before` and `after`. */
  readonly elapsedMs: number;
}

export interface PeerFinding extends Worded<'words' | 'help'> {
  readonly deviceId: string;
  readonly kind: MeasuredPeer['kind'];
  readonly person: MeasuredPeer['person'];
  readonly pools: readonly string[];
  readonly tone: Tone;
  /** The text says how the device is reached, or why it cannot be reached. */
  readonly words: string;
  readonly help?: string;
  /** The field is true if a TURN server or the member's device `through` relays the connection. */
  readonly relayed: boolean;
  readonly through?: MemberDevice;
  readonly roundTripMs?: number;
  /** This share of the probes, from 0 to 1, got no reply. */
  readonly lost?: number;
  readonly bytesPerSecond?: number;
  /** Names the ICE candidate types of both ends, for experts and programs. */
  readonly pair?: string;
}

/** People notice packet loss above this share. */
const LOSS_NOTICEABLE = 0.05;

export function peerFinding(peer: MeasuredPeer): PeerFinding {
  const { deviceId, kind, person, pools, path, error, after, lost, through, roundTripMs } = peer;
  const base = { deviceId, kind, person, pools };
  if (path === 'unreachable') {
    const words = error ? textIn(error, 'reason') : say('peer.unreachable');
    const help = error && textIn(error, 'help');
    return { ...base, tone: 'bad', ...worded({ words, help }), relayed: false };
  }
  if (path === 'indirect') {
    const words = say('peer.indirect');
    return { ...base, tone: 'good', ...worded({ words }), relayed: false };
  }
  if (through !== undefined) {
    const words = say('peer.through', { device: deviceInWords(through) });
    const figures = roundTripMs === undefined ? {} : { roundTripMs };
    return {
      ...base,
      tone: 'fair',
      ...worded({ words }),
      relayed: true,
      through,
      ...figures,
    };
  }
  if (path === 'connecting' || after === undefined) {
    return {
      ...base,
      tone: 'unknown',
      ...worded({ words: say('peer.connecting') }),
      relayed: false,
    };
  }
  const relayed = after.relayed ?? path === 'relayed';
  const hasHighLoss = lost !== undefined && lost > LOSS_NOTICEABLE;
  const rate = bytesPerSecond(peer);
  return {
    ...base,
    tone: relayed || hasHighLoss ? 'fair' : 'good',
    ...worded({
      words: relayed ? say('peer.relayed') : directPathText(after),
      help: hasHighLoss ? say('peer.lossy') : undefined,
    }),
    relayed,
    ...(after.roundTripMs === undefined ? {} : { roundTripMs: after.roundTripMs }),
    ...(lost === undefined ? {} : { lost }),
    ...(rate === undefined ? {} : { bytesPerSecond: rate }),
    ...pairOf(after),
  };
}

function directPathText({ own, other, ipv6, isOtherPrivate }: PathMeasurement): Text {
  if (ipv6 === true) return say('peer.directIpv6');
  if (own === undefined || other === undefined) return say('peer.direct');
  if (own === 'host' && other === 'host') return say('peer.directLocal');
  // A candidate type other than `host` does not prove that the internet is used: a device on the local network appears
  // as peer-reflexive (`prflx`) if its first packet arrives before its candidate.
  return isOtherPrivate === true ? say('peer.direct') : say('peer.directInternet');
}

function pairOf({ own, other, ipv6 }: PathMeasurement): { readonly pair?: string } {
  if (own === undefined || other === undefined) return {};
  return { pair: `${own} to ${other}${ipv6 === true ? ', IPv6' : ''}` };
}

function bytesPerSecond({ before, after, elapsedMs }: MeasuredPeer): number | undefined {
  if (before === undefined || after === undefined || elapsedMs <= 0) return undefined;
  const transferred = totalBytes(after) - totalBytes(before);
  return Number.isFinite(transferred)
    ? Math.round((Math.max(0, transferred) * 1000) / elapsedMs)
    : undefined;
}

function totalBytes({ bytesSent, bytesReceived }: PathMeasurement): number {
  return (bytesSent ?? Number.NaN) + (bytesReceived ?? Number.NaN);
}

/** Returns a text such as `12 ms, 0 % lost, 1.2 MB/s now`. Unknown figures are omitted. */
export function figuresInWords({ roundTripMs, lost, bytesPerSecond }: PeerFinding): string {
  return [
    roundTripMs === undefined ? [] : [`${Math.round(roundTripMs)} ms`],
    lost === undefined ? [] : [`${Math.round(lost * 100)} % lost`],
    bytesPerSecond === undefined ? [] : [`${bytesInWords(bytesPerSecond)}/s now`],
  ]
    .flat()
    .join(', ');
}
