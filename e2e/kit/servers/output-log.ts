import type { ChildProcess } from 'node:child_process';

const OUTPUT_CHARACTERS_MAX = 4_000_000;

/** Collects the output of a process, and lets callers wait for a text in it. */
export class OutputLog {
  text = '';
  #ended = false;
  readonly #waiting = new Set<() => void>();

  constructor(child: ChildProcess) {
    const append = (chunk: Buffer): void => {
      this.text = (this.text + chunk.toString('utf8')).slice(-OUTPUT_CHARACTERS_MAX);
      for (const check of this.#waiting) check();
    };
    child.stdout?.on('data', append);
    child.stderr?.on('data', append);
    child.once('close', () => {
      this.#ended = true;
      for (const check of this.#waiting) check();
    });
  }

  tail(): string {
    return this.text.slice(-4000);
  }

  /** Calls `check` now and after each output, until the returned function is called. */
  watch(check: () => void): () => void {
    this.#waiting.add(check);
    check();
    return () => void this.#waiting.delete(check);
  }

  waitFor<Found>(find: (text: string) => Found | null, timeoutMs: number): Promise<Found> {
    return new Promise((resolve, reject) => {
      const finish = (conclude: () => void): void => {
        clearTimeout(timer);
        this.#waiting.delete(check);
        conclude();
      };
      const check = (): void => {
        const found = find(this.text);
        if (found !== null) finish(() => resolve(found));
        else if (this.#ended) finish(() => reject(new Error(`the launcher ended\n${this.tail()}`)));
      };
      const timer = setTimeout(() => {
        finish(() => reject(new Error(`not printed within ${timeoutMs} ms\n${this.tail()}`)));
      }, timeoutMs);
      this.#waiting.add(check);
      check();
    });
  }
}
