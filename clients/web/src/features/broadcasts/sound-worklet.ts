// An audio worklet that posts its input's samples in blocks. Unlike timers, the blocks keep their pace in a hidden
// page, so they are the clock of the whole broadcast.

declare class AudioWorkletProcessor {
  readonly port: MessagePort;
}
declare function registerProcessor(name: string, processor: unknown): void;

/** The audio thread processes this many frames at once. */
const QUANTUM_FRAMES = 128;
const BLOCK_FRAMES = 8 * QUANTUM_FRAMES;

class SoundBlocks extends AudioWorkletProcessor {
  readonly #channels: number;
  /** The samples of the current block, one channel after the other. */
  #block: Float32Array;
  #filled = 0;

  constructor(options: { readonly processorOptions: { readonly channels: number } }) {
    super();
    this.#channels = options.processorOptions.channels;
    this.#block = new Float32Array(this.#channels * BLOCK_FRAMES);
  }

  /** An input without a source has no channels, which counts as silence. */
  process([input = []]: readonly (readonly Float32Array[])[]): boolean {
    for (const [channel, samples] of input.slice(0, this.#channels).entries())
      this.#block.set(samples, channel * BLOCK_FRAMES + this.#filled);
    this.#filled += QUANTUM_FRAMES;
    if (this.#filled < BLOCK_FRAMES) return true;
    this.port.postMessage(this.#block, [this.#block.buffer]);
    this.#block = new Float32Array(this.#channels * BLOCK_FRAMES);
    this.#filled = 0;
    return true;
  }
}

registerProcessor('sound-blocks', SoundBlocks);
