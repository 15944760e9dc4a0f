// Plays live tracks in media elements.

import { type RefObject, useEffect, useRef } from 'react';
import { log } from '../../../platform/log.ts';

/**
 * Plays a track until the returned function is called. Safari refuses sound on a page that captures nothing, and a
 * phone pauses playback for a telephone call. Both allow playback after a click, so each click on the page retries.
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
        // An `AbortError` only means that `play` was interrupted by a pause or by another track.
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
  /** True if the track comes from this device's camera. A camera that faces the person is shown mirrored. */
  readonly isOwnCamera?: boolean;
  /** This callback receives the video's aspect ratio (width / height), and is called again when a phone is rotated. */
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
