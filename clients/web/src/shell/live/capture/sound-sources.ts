// Connects audio tracks to a Web Audio graph.

/** Feeds a changing set of tracks into one node of an audio graph. */
export class SoundSources {
  readonly #target: AudioNode;
  readonly #sources = new Map<MediaStreamTrack, AudioNode>();

  constructor(target: AudioNode) {
    this.#target = target;
  }

  set(tracks: readonly (MediaStreamTrack | undefined)[]): void {
    for (const [track, source] of this.#sources) {
      if (tracks.includes(track)) continue;
      source.disconnect();
      this.#sources.delete(track);
    }
    const context = this.#target.context as AudioContext;
    for (const track of tracks) {
      if (track === undefined || this.#sources.has(track)) continue;
      const source = context.createMediaStreamSource(new MediaStream([track]));
      source.connect(this.#target);
      this.#sources.set(track, source);
    }
  }
}
