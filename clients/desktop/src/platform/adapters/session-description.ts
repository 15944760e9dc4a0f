// Validates descriptions and candidates from other devices before they reach the native library. That library is
// written in C++, and some invalid input crashes the process. Only descriptions of a data channel are accepted (RFC
// 8829, RFC 8839, RFC 8841).

import { isIP } from 'node:net';
import { SDP_BYTES_MAX } from '@rockpool/protocol';

/** Represents a validated session description, with its ICE credentials. */
export interface CheckedDescription {
  readonly sdp: string;
  readonly ufrag: string;
  readonly pwd: string;
}

const CANDIDATE_CHARS_MAX = 512;
/** A line of SDP has a letter, `=`, and text without control characters. */
const LINE = /^[a-z]=[\x20-\x7e]*$/;
const MEDIA = /^m=application \d{1,5} UDP\/DTLS\/SCTP webrtc-datachannel$/;
const CANDIDATE =
  /^candidate:[A-Za-z0-9+/]{1,32} [12] (?:udp|tcp) \d{1,10} (\S{1,255}) (\d{1,5}) typ (?:host|srflx|prflx|relay)(?: [\x20-\x7e]*)?$/i;
const MDNS_NAME = /^[A-Za-z0-9-]{1,63}\.local$/;

/** Each of these attributes must occur exactly once, in the given format. */
const REQUIRED_ATTRIBUTES: Readonly<Record<string, RegExp>> = {
  'ice-ufrag': /^[A-Za-z0-9+/]{4,256}$/,
  'ice-pwd': /^[A-Za-z0-9+/]{22,256}$/,
  fingerprint: /^sha-256 [0-9A-F]{2}(:[0-9A-F]{2}){31}$/i,
  mid: /^[A-Za-z0-9_-]{1,16}$/,
  setup: /^(actpass|active|passive)$/,
  'sctp-port': /^\d{1,5}$/,
};
const MAX_MESSAGE_SIZE = /^\d{1,10}$/;

/** Returns undefined unless the SDP describes exactly one data channel transport. */
export function checkDescription(
  type: 'offer' | 'answer',
  sdp: string,
): CheckedDescription | undefined {
  if (sdp.length > SDP_BYTES_MAX || !sdp.startsWith('v=0\r\n') || !sdp.endsWith('\r\n')) {
    return undefined;
  }
  const lines = sdp.slice(0, -2).split('\r\n');
  if (!lines.every((line) => LINE.test(line))) return undefined;
  const media = lines.filter((line) => line.startsWith('m='));
  if (media.length !== 1 || !MEDIA.test(media[0] ?? '')) return undefined;
  const attributes = attributesOf(lines);
  const values = new Map<string, string>();
  for (const [name, format] of Object.entries(REQUIRED_ATTRIBUTES)) {
    const [value, duplicate] = attributes.get(name) ?? [];
    if (value === undefined || duplicate !== undefined || !format.test(value)) return undefined;
    values.set(name, value);
  }
  if (!(attributes.get('max-message-size') ?? []).every((size) => MAX_MESSAGE_SIZE.test(size))) {
    return undefined;
  }
  // An offer must leave the DTLS role open, and the answer must choose a role (RFC 8842, section 5).
  if ((values.get('setup') === 'actpass') !== (type === 'offer')) return undefined;
  const candidates = attributes.get('candidate') ?? [];
  if (!candidates.every((rest) => isCandidate(`candidate:${rest}`))) return undefined;
  return { sdp, ufrag: values.get('ice-ufrag') ?? '', pwd: values.get('ice-pwd') ?? '' };
}

/**
 * Accepts candidates with an IP address, or with the mDNS name that browsers use instead on a local network. With any
 * other name, another device could make this machine send DNS queries.
 */
export function isCandidate(candidate: string): boolean {
  if (candidate.length > CANDIDATE_CHARS_MAX) return false;
  const [, address = '', port = ''] = CANDIDATE.exec(candidate) ?? [];
  const isAddress = isIP(address) !== 0 || MDNS_NAME.test(address);
  return isAddress && Number(port) <= 65_535;
}

function attributesOf(lines: readonly string[]): Map<string, string[]> {
  const attributes = new Map<string, string[]>();
  for (const line of lines) {
    if (!line.startsWith('a=')) continue;
    const colon = line.indexOf(':');
    const name = line.slice(2, colon < 0 ? undefined : colon);
    const values = attributes.get(name) ?? [];
    values.push(colon < 0 ? '' : line.slice(colon + 1));
    attributes.set(name, values);
  }
  return attributes;
}
