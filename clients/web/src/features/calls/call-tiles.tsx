// The tiles that show the people and the shared screens in a call.

import type { PoolView } from '@rockpool/client-core';
import { Maximize, MicOff, Pin } from 'lucide-react';
import { useLayoutEffect, useRef, useState } from 'react';
import { logged } from '../../platform/log.ts';
import { useView } from '../../platform/services.ts';
import { TrackVideo } from '../../shell/live/capture/playback.tsx';
import { nameOf } from '../../shell/live/live-frames.tsx';
import { Avatar } from '../../ui/avatar.tsx';
import { IconButton } from '../../ui/button.tsx';
import { useObservable } from '../../ui/observable.ts';
import { PoolAvatar } from '../../ui/pool-avatar.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { arrange, type Box, type Size } from './arrange.ts';
import type { Calling } from './calling.ts';
import { type CallTile, largeTileOf, speaks, tilesOf } from './partners.ts';
import { t } from './texts.ts';

export interface CallProps {
  readonly call: Calling;
  readonly pool: PoolView | undefined;
}

/** A picture is assumed to have this aspect ratio until its first frame has arrived. */
const DEFAULT_ASPECT_RATIO = 16 / 9;

export function CallTiles({ call, pool }: CallProps) {
  const { partners, isLarge, ...keys } = useObservable(call.state);
  const { tracks, sent } = useObservable(call.media.state);
  const [list, area] = useArea();
  const [shapes, setShapes] = useState<Readonly<Record<string, number>>>({});
  const tiles = tilesOf(partners, sent.hasCamera ? tracks.camera : undefined);
  const large = isLarge ? largeTileOf(tiles, keys) : undefined;
  const boxes = arrange(
    area,
    tiles.map(({ key, track }) => track && (shapes[key] ?? DEFAULT_ASPECT_RATIO)),
    large && tiles.indexOf(large),
  );
  // Until somebody joins, the caller sees the avatar and name of the pool or person being called.
  if (pool && !keys.isPreview && tiles.length === 1 && !sent.hasCamera && !sent.hasScreen) {
    return (
      <ul ref={list} className="call-tiles" aria-label={t('people')}>
        <li className="call-tile" data-large={isLarge} style={styleOfBox(boxes[0])}>
          <PoolAvatar pool={pool} isOwn={pool.members[0]?.userId === pool.id} />
          <p className="small">
            <bdi>{poolName(pool)}</bdi>
          </p>
        </li>
      </ul>
    );
  }
  const hasPictures = tiles.some(({ track }) => track);
  return (
    <ul ref={list} className="call-tiles" aria-label={t('people')}>
      {tiles.map((tile, at) => (
        <Tile
          key={tile.key}
          {...{ call, pool, tile }}
          box={boxes[at]}
          isLarge={tile === large}
          canPin={isLarge && hasPictures && tiles.length > 1}
          onShape={(shape) => setShapes((before) => ({ ...before, [tile.key]: shape }))}
        />
      ))}
    </ul>
  );
}

function styleOfBox(box: Box | undefined) {
  return box && { insetInlineStart: box.x, top: box.y, width: box.width, height: box.height };
}

function useArea() {
  const list = useRef<HTMLUListElement>(null);
  const [area, setArea] = useState<Size>({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => entry && setArea(sizeOf(entry.contentRect)));
    if (list.current) observer.observe(list.current);
    return () => observer.disconnect();
  }, []);
  return [list, area] as const;
}

/** The fields of a `DOMRect` are getters, which a spread would leave out. */
const sizeOf = ({ width, height }: Size): Size => ({ width, height });

interface TileProps extends CallProps {
  readonly tile: CallTile;
  readonly box: Box | undefined;
  readonly isLarge: boolean;
  readonly canPin: boolean;
  readonly onShape: (shape: number) => void;
}

function Tile({ call, pool, tile, box, isLarge, canPin, onShape }: TileProps) {
  const { key, variant, track, partner } = tile;
  const { me } = useView();
  const { sent } = useObservable(call.media.state);
  const hasScreenSound = useObservable(call.media.capture.state).tracks.screenSound !== undefined;
  const isPinned = useObservable(call.state).pinned === key;
  const video = useRef<HTMLVideoElement>(null);
  const member = pool?.members.find(({ userId }) => userId === (partner ?? me)?.userId);
  const sharing = hasScreenSound ? 'youSharingSound' : 'youSharing';
  const name = partner ? labelOf(partner, variant, pool) : t(sent.hasScreen ? sharing : 'you');
  const fillScreen = () =>
    video.current?.requestFullscreen().catch(logged('The full screen was refused.'));
  return (
    <li
      className="call-tile"
      data-look={variant}
      data-large={isLarge}
      data-speaking={!variant && partner && speaks(partner)}
      style={styleOfBox(box)}
    >
      {track ? (
        <TrackVideo ref={video} isOwnCamera={variant === 'own'} {...{ track, onShape }} />
      ) : (
        member && <Avatar name={member.name} hue={member.hue} picture={member.picture} />
      )}
      <p className="small">
        {variant !== 'screen' && !(partner ?? sent).hasMicrophone && (
          <MicOff role="img" aria-label={t('isMuted')} />
        )}
        {canPin && isPinned && <Pin aria-hidden="true" />}
        <span>{name}</span>
      </p>
      {canPin && (
        <button
          type="button"
          className="call-pin"
          aria-label={t('pin', { name })}
          aria-pressed={isPinned}
          onClick={() => call.state.change({ pinned: isPinned ? undefined : key })}
        />
      )}
      {variant === 'screen' && document.fullscreenEnabled && (
        <IconButton label={t('fullScreen')} icon={<Maximize />} onClick={fillScreen} />
      )}
    </li>
  );
}

function labelOf(
  { userId, phase }: NonNullable<CallTile['partner']>,
  variant: CallTile['variant'],
  pool: PoolView | undefined,
): string {
  const name = nameOf(pool, userId);
  if (variant === 'screen') return t('screenOf', { name });
  return phase === 'connected' ? name : t(`phase.${phase}`, { name });
}
