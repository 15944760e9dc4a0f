// Decides which participants of a call get a tile, and which tile is large.

import type { OtherCaller } from '@rockpool/client-core';
import type { ConnectionState } from './call-connection.ts';

export type Partner = OtherCaller & ConnectionState;

export interface Speaker {
  readonly link: string;
  /** When the speaker was last heard. */
  readonly spokeMs: number;
}

/** The speaker's tile stays large for this long after their last word, so that the picture does not jump with each "yes". */
const SPEAKER_HOLD_MS = 1_500;

/**
 * Returns whether a participant's page or network is gone. `isSilent` only says that the engine gets no messages from
 * them. Their media may still flow, so the media connection must be down too.
 */
export function isGone({ phase, isSilent }: Partner): boolean {
  return phase !== 'connected' && isSilent;
}

/** A partner counts as speaking only while their microphone is on, because a shared screen's sound is not speech. */
export const speaks = ({ isSpeaking, hasMicrophone }: Partner) => isSpeaking && hasMicrophone;

export function nextSpeaker(
  before: Speaker | undefined,
  partners: readonly Partner[],
  nowMs: number,
): Speaker | undefined {
  const speaking = partners.filter(speaks).map(({ link }) => link);
  if (before && speaking.includes(before.link)) return { ...before, spokeMs: nowMs };
  const [link] = speaking;
  const isKept = before !== undefined && nowMs - before.spokeMs < SPEAKER_HOLD_MS;
  return link === undefined || isKept ? before : { link, spokeMs: nowMs };
}

export interface CallTile {
  readonly key: string;
  readonly variant?: 'own' | 'screen';
  readonly track: MediaStreamTrack | undefined;
  /** The person's own tile has no partner. */
  readonly partner?: Partner;
}

/** Returns the tiles in order: the other people, their shared screens, and last the person's own camera. */
export function tilesOf(
  partners: readonly Partner[],
  ownCamera: MediaStreamTrack | undefined,
): readonly CallTile[] {
  const present = partners.filter((partner) => !isGone(partner));
  const faces = present.map((partner) => {
    const { link, hasCamera, phase, tracks } = partner;
    const track = hasCamera && phase === 'connected' ? tracks.camera : undefined;
    return { key: link, partner, track };
  });
  const screens = present
    .filter(({ hasScreen, phase }) => hasScreen && phase === 'connected')
    .map((partner): CallTile => {
      const track = partner.tracks.screen;
      return { key: `${partner.link}/screen`, variant: 'screen', partner, track };
    });
  return [...faces, ...screens, { key: 'own', variant: 'own', track: ownCamera }];
}

/**
 * Returns the tile to show large: the pinned tile, or else a shared screen, or else the speaker. A group without
 * pictures has no large tile.
 */
export function largeTileOf(
  tiles: readonly CallTile[],
  keys: { readonly pinned?: string | undefined; readonly speaker?: string | undefined },
): CallTile | undefined {
  const pinned = tiles.find(({ key }) => key === keys.pinned);
  const pictured = tiles.find(({ partner, track }) => partner && track);
  if (pinned !== undefined || tiles.length <= 2) return pinned ?? tiles[0];
  const screen = tiles.find(({ variant }) => variant === 'screen');
  return pictured && (screen ?? tiles.find(({ key }) => key === keys.speaker) ?? pictured);
}
