// The faces and screens in a call, and the sound of the others.

import type { Caller, Id, PoolView } from '@rockpool/client-core';
import { Maximize, MicOff } from 'lucide-react';
import { type ReactNode, useEffect, useRef } from 'react';
import { logged } from '../../platform/log.ts';
import { useView } from '../../platform/services.ts';
import { nameOf } from '../../shell/live/live-frames.tsx';
import { Avatar } from '../../ui/avatar.tsx';
import { IconButton } from '../../ui/button.tsx';
import { useHeld } from '../../ui/held.ts';
import type { CallLink } from './call-link.ts';
import type { CallingState } from './calling.ts';
import type { OwnMediaState } from './own-media.ts';
import { t } from './texts.ts';

export function CallTiles(props: {
  readonly pool: PoolView | undefined;
  readonly others: CallingState['others'];
  readonly media: OwnMediaState;
}) {
  const { pool, others, media } = props;
  const { me } = useView();
  const hasPicture = !!media.tracks.camera || others.some(({ caller }) => caller.hasCamera);
  return (
    <>
      <ul className="call-tiles" aria-label={t('people')} data-pictures={hasPicture}>
        {others.map(({ caller, link }) => (
          <OtherTiles
            key={caller.link}
            {...{ pool, caller, link }}
            speaker={media.chosen.speaker}
          />
        ))}
        <Tile
          pool={pool}
          userId={me?.userId ?? ''}
          name={t(media.tracks.screen ? 'youSharing' : 'you')}
          track={media.tracks.camera}
          isMuted={media.isMuted || !media.tracks.microphone}
          look="own"
        />
      </ul>
      {others.map(({ caller, link }) => (
        <NoPath key={caller.link} name={nameOf(pool, caller.userId)} link={link} />
      ))}
    </>
  );
}

function OtherTiles(props: {
  readonly pool: PoolView | undefined;
  readonly caller: Caller;
  readonly link: CallLink;
  readonly speaker: string;
}) {
  const { pool, caller, speaker } = props;
  const { phase, tracks, isSpeaking } = useHeld(props.link.state);
  const [name, isConnected] = [nameOf(pool, caller.userId), phase === 'connected'];
  return (
    <>
      {caller.hasScreen && isConnected && (
        <Tile
          {...{ pool, ...caller }}
          name={t('screenOf', { name })}
          track={tracks.screen}
          look="screen"
        />
      )}
      <Tile
        {...{ pool, ...caller, isSpeaking }}
        name={phase === 'connected' ? name : t(`phase.${phase}`, { name })}
        track={caller.hasCamera && isConnected ? tracks.camera : undefined}
        isMuted={!caller.hasMicrophone}
      >
        <Voice track={tracks.microphone} speaker={speaker} />
      </Tile>
    </>
  );
}

function Tile(props: {
  readonly pool: PoolView | undefined;
  readonly userId: Id;
  readonly name: string;
  readonly track: MediaStreamTrack | undefined;
  readonly isMuted?: boolean;
  readonly isSpeaking?: boolean;
  readonly look?: 'own' | 'screen';
  readonly children?: ReactNode;
}) {
  const member = props.pool?.members.find(({ userId }) => userId === props.userId);
  const video = useTrack(props.track);
  return (
    <li className="call-tile" data-look={props.look} data-speaking={props.isSpeaking}>
      {props.track ? (
        <video ref={video} autoPlay muted playsInline />
      ) : (
        member && <Avatar name={member.name} hue={member.hue} picture={member.picture} />
      )}
      <p className="small">
        {props.isMuted && <MicOff role="img" aria-label={t('isMuted')} />}
        <span>{props.name}</span>
      </p>
      {props.look === 'screen' && document.fullscreenEnabled && (
        <IconButton
          label={t('fullScreen')}
          icon={<Maximize />}
          onClick={() =>
            video.current?.requestFullscreen().catch(logged('The full screen was refused.'))
          }
        />
      )}
      {props.children}
    </li>
  );
}

function Voice(props: { readonly track: MediaStreamTrack | undefined; readonly speaker: string }) {
  const { track, speaker } = props;
  const place = useRef<HTMLSpanElement>(null);
  useEffect(() => {
    if (track === undefined) return;
    const audio = Object.assign(new Audio(), {
      srcObject: new MediaStream([track]),
      autoplay: true,
    });
    audio.setSinkId?.(speaker).catch(logged('The chosen speaker is not used.'));
    place.current?.append(audio);
    // A media element that leaves the document pauses.
    return () => audio.remove();
  }, [track, speaker]);
  return <span ref={place} />;
}

function NoPath({ name, link }: { readonly name: string; readonly link: CallLink }) {
  if (useHeld(link.state).phase !== 'noPath') return null;
  return (
    <p role="alert" className="small">
      {t('noPath', { name })}
    </p>
  );
}

function useTrack(track: MediaStreamTrack | undefined) {
  const element = useRef<HTMLVideoElement>(null);
  useEffect(() => {
    if (element.current) element.current.srcObject = track ? new MediaStream([track]) : null;
  }, [track]);
  return element;
}
