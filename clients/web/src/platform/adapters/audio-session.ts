// Sets the type of Safari's audio session (https://w3c.github.io/audio-session/). Only the type "playback" lets Web
// Audio play while an iPhone's silent switch is on, but that type blocks the microphone, even if it is already open.

const microphones = new Set<MediaStreamTrack>();

function setType(type: 'auto' | 'playback'): void {
  const { audioSession } = navigator as { audioSession?: { type: string } };
  if (audioSession !== undefined) audioSession.type = type;
}

/**
 * Lets Web Audio play despite the silent switch, until the returned function is called. The type is left alone while a
 * microphone is open, because audio plays then anyway.
 */
export function overrideSilentSwitch(): () => void {
  if (![...microphones].some(({ readyState }) => readyState === 'live')) setType('playback');
  return () => setType('auto');
}

export async function getUserMedia(wanted: MediaStreamConstraints): Promise<MediaStream> {
  if (wanted.audio) setType('auto');
  const stream = await navigator.mediaDevices.getUserMedia(wanted);
  for (const track of microphones) if (track.readyState === 'ended') microphones.delete(track);
  for (const track of stream.getAudioTracks()) microphones.add(track);
  return stream;
}
