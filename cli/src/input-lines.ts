// Reads lines from standard input on request.

const LINE_BYTES_MAX = 4096;
const NEWLINE = 10;

export class InputLines {
  readonly #input: AsyncIterable<Uint8Array>;
  #chunks: AsyncIterator<Uint8Array> | undefined;
  #buffered: Uint8Array = new Uint8Array(0);
  #reading: Promise<string | undefined> | undefined;

  constructor(input: AsyncIterable<Uint8Array>) {
    this.#input = input;
  }

  /** Resolves to undefined if the input has ended or `signal` aborts. */
  async next(signal: AbortSignal): Promise<string | undefined> {
    if (signal.aborted) return undefined;
    // After an abort the read continues, and the next call gets its line.
    this.#reading ??= this.#readLine();
    const reading = this.#reading;
    const aborted = Promise.withResolvers<undefined>();
    const onAbort = () => aborted.resolve(undefined);
    signal.addEventListener('abort', onAbort);
    try {
      const line = await Promise.race([reading, aborted.promise]);
      if (!signal.aborted) this.#reading = undefined;
      return signal.aborted ? undefined : line;
    } finally {
      signal.removeEventListener('abort', onAbort);
    }
  }

  async #readLine(): Promise<string | undefined> {
    this.#chunks ??= this.#input[Symbol.asyncIterator]();
    for (;;) {
      const end = this.#buffered.indexOf(NEWLINE);
      if (end >= 0) {
        const line = this.#buffered.subarray(0, end);
        this.#buffered = this.#buffered.subarray(end + 1);
        return textOf(line);
      }
      const next = await this.#chunks.next();
      const chunk = next.done === true ? undefined : next.value;
      if (chunk === undefined) {
        const rest = this.#buffered;
        this.#buffered = new Uint8Array(0);
        return rest.length > 0 ? textOf(rest) : undefined;
      }
      // Only the end of a long line is kept: no valid answer is that long.
      this.#buffered = Buffer.concat([this.#buffered.subarray(-LINE_BYTES_MAX), chunk]);
    }
  }
}

function textOf(line: Uint8Array): string {
  return new TextDecoder().decode(line.subarray(0, LINE_BYTES_MAX)).trim();
}
