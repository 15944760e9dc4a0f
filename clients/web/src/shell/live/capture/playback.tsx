// Plays live tracks in media elements.

import { type RefObject, useEffect, useRef } from 'react';
import { log } from '../../../platform/log.ts';

/**
 * Plays a track until the returned function is called. Safari refuses sound on a page that captures nothing, and a phone pauses
 * it for a telephone call. Both allow it again after a click, so each click on the page tries that.
 */
export function keepPlaying(
  element: HTMLMediaElement,
  track: MediaStreamTrack,
  onRefused: (isRefused: boolean) => void = () => {},
): () => void {
  const stopped = new AbortController();
  const { signal } = stopped;
  const play = () =>
    element.play().then(
      () => signal.aborted || onRefused(false),
      (cause: Error) => {
        // An `AbortError` means that a pause or another track has come first.
        if (signal.aborted || cause.name === 'AbortError') return;
        if (cause.name !== 'NotAllowedError') log.warn('A live track is not played.', cause);
        onRefused(true);
      },
    );
  element.srcObject = new MediaStream([track]);
  element.addEventListener('pause', play, { signal });
  for (const type of ['click', 'visibilitychange'])
    document.addEventListener(type, () => element.paused && play(), { signal, capture: true });
  void play();
  return () => {
    stopped.abort();
    onRefused(false);
  };
}

export function TrackVideo(props: {
  readonly track: MediaStreamTrack;
  /** It is this device's camera. One that faces the person is shown as in a mirror. */
  readonly isOwnCamera?: boolean;
  /** Gets the width divided by the height, also after a phone is turned. */
  readonly onShape?: (shape: number) => void;
  readonly ref?: RefObject<HTMLVideoElement | null>;
}) {
  const { track, isOwnCamera, onShape } = props;
  const ownRef = useRef<HTMLVideoElement>(null);
  const video = props.ref ?? ownRef;
  useEffect(() => (video.current ? keepPlaying(video.current, track) : undefined), [video, track]);
  const isMirrored = isOwnCamera && track.getSettings().facingMode !== 'environment';
  return (
    <video
      ref={video}
      muted
      playsInline
      style={isMirrored ? { scale: '-1 1' } : undefined}
      onResize={({ currentTarget: { videoWidth, videoHeight } }) => {
        if (videoHeight > 0) onShape?.(videoWidth / videoHeight);
      }}
    />
  );
}
