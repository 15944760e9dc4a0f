// The parts of a call that keep running whether it is maximised or minimised: the other people's audio, and
// picture-in-picture.

import { PictureInPicture2 } from 'lucide-react';
import { type RefObject, useCallback, useEffect, useState } from 'react';
import { log, logged } from '../../platform/log.ts';
import { connectedChoice } from '../../shell/live/capture/devices.ts';
import { keepPlaying, TrackVideo } from '../../shell/live/capture/playback.tsx';
import { IconButton } from '../../ui/button.tsx';
import { useObservable } from '../../ui/observable.ts';
import type { Calling } from './calling.ts';
import { largeTileOf, tilesOf } from './partners.ts';
import { t } from './texts.ts';
import { useTone } from './use-tone.ts';

export function Voices({ call }: { readonly call: Calling }) {
  const { partners, arrivals } = useObservable(call.state);
  return (
    <div className="call-voices" hidden>
      {arrivals > 0 && <Chime key={arrivals} />}
      {partners.map(
        ({ link, tracks: { microphone } }) =>
          microphone && <Voice key={link} track={microphone} {...{ call, link }} />,
      )}
    </div>
  );
}

/** A chime announces each new participant, so that nobody starts listening unnoticed while the person looks elsewhere. */
function Chime() {
  useTone('joined');
  return null;
}

function Voice(props: {
  readonly call: Calling;
  readonly link: string;
  readonly track: MediaStreamTrack;
}) {
  const { call, link, track } = props;
  const { devices, chosen } = useObservable(call.media.capture.state);
  const speaker = connectedChoice('speaker', devices, chosen.speaker);
  const [audio] = useState(() => new Audio());
  // Browsers pause an audio element that is removed from the document, so the element is attached only once.
  const attach = useCallback((place: HTMLElement | null) => place?.append(audio), [audio]);
  useEffect(() => {
    return keepPlaying(audio, track, (isRefused) => {
      const others = call.state.get().unplayed.filter((it) => it !== link);
      call.state.change({ unplayed: isRefused ? [...others, link] : others });
    });
  }, [audio, call, link, track]);
  useEffect(() => {
    // If the browser refuses the chosen speaker, the element keeps playing through the previous one.
    audio.setSinkId?.(speaker).then(
      () => call.state.change({ isSpeakerRefused: false }),
      (cause) => {
        log.warn('The chosen speaker is not used.', cause);
        call.state.change({ isSpeakerRefused: speaker !== '' });
      },
    );
  }, [audio, call, speaker]);
  return <span ref={attach} />;
}

export interface FloatingProps {
  readonly call: Calling;
  readonly video: RefObject<HTMLVideoElement | null>;
}

/**
 * Returns the track for picture-in-picture: the picture of the large tile, or else any other person's picture. Returns
 * undefined if the browser does not support picture-in-picture.
 */
function useFloatingTrack(call: Calling): MediaStreamTrack | undefined {
  const { partners, ...keys } = useObservable(call.state);
  if (!document.pictureInPictureEnabled) return undefined;
  const tiles = tilesOf(partners, undefined);
  return largeTileOf(tiles, keys)?.track ?? tiles.find(({ track }) => track)?.track;
}

/**
 * Picture-in-picture is tied to one video element. So a hidden element is used, which follows the speaker while tiles
 * come and go.
 */
export function FloatingVideo({ call, video }: FloatingProps) {
  const track = useFloatingTrack(call);
  const hasTrack = track !== undefined;
  useEffect(() => {
    const element = hasTrack ? video.current : null;
    return () => {
      // Picture-in-picture is closed with its element, or it would stay above all windows, frozen at its last frame.
      if (element !== null && document.pictureInPictureElement === element) stopFloating();
    };
  }, [hasTrack, video]);
  return (
    <div className="visually-hidden" aria-hidden="true">
      {track && <TrackVideo ref={video} track={track} />}
    </div>
  );
}

export function FloatButton({ call, video }: FloatingProps) {
  if (useFloatingTrack(call) === undefined) return null;
  const toggle = () => {
    if (document.pictureInPictureElement === video.current) stopFloating();
    else video.current?.requestPictureInPicture().catch(logged('The picture does not float.'));
  };
  return <IconButton label={t('float')} icon={<PictureInPicture2 />} onClick={toggle} />;
}

function stopFloating(): void {
  document.exitPictureInPicture().catch(logged('The floating picture was not closed.'));
}
