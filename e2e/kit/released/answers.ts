// What the commands of a released version have printed about a copy of its data: answers.jsonl. This version must print
// the same, and may add fields.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandResult } from '@rockpool/desktop/testing';
import { RELEASED } from './released-data.ts';
import { HOME, outputOf } from './sample.ts';

/** Fields that depend on the machine or the moment, and not on the data. */
const UNSTORED = new Set(['freeBytes', 'resetMs', 'lastSeenMs']);

export class Answers {
  readonly #path: string;
  readonly #isRecording: boolean;
  readonly #lines: [question: string, answer: unknown][];

  /** Only the released commit itself records. */
  constructor(commit: string, isRecording: boolean) {
    this.#path = join(RELEASED, commit, 'answers.jsonl');
    this.#isRecording = isRecording;
    this.#lines = isRecording ? [] : parseLines(readFileSync(this.#path, 'utf8'));
  }

  /** Runs each command with --json. */
  async compare(
    who: string,
    run: (args: readonly string[]) => Promise<CommandResult>,
    commands: readonly string[],
  ): Promise<void> {
    const outputs = await Promise.all(
      commands.map((it) => outputOf(run([...it.split(' '), '--json']))),
    );
    for (const [at, command] of commands.entries()) {
      const question = `${who}: ${command}`;
      const found = parseLines(outputs[at]?.replaceAll(HOME, '~') ?? '');
      assert.ok(found.length > 0, `${question} prints nothing`);
      const kept = this.#lines.filter(([it]) => it === question).map(([, answer]) => answer);
      if (this.#isRecording && kept.length === 0) {
        for (const answer of found) this.#lines.push([question, answer]);
        writeFileSync(this.#path, this.#lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
      } else {
        const knowsLastCopies = JSON.stringify(kept).includes('lastCopyBytes');
        const compared = knowsLastCopies ? found : found.map(asReleased);
        assert.partialDeepStrictEqual({ [question]: compared }, { [question]: kept });
        assert.equal(found.length, kept.length, `${question} prints other lines`);
      }
    }
  }
}

/** Releases up to 0.3.0 counted last copies as freeable, and deleted them. Both parts must add up to that figure. */
function asReleased(answer: unknown): unknown {
  return JSON.parse(JSON.stringify(answer), (_, it) =>
    it?.lastCopyBytes === undefined || it.freeableBytes === undefined
      ? it
      : { ...it, freeableBytes: it.freeableBytes + it.lastCopyBytes },
  );
}

function parseLines<Line>(text: string): Line[] {
  const lines = text.split('\n').filter((line) => line !== '');
  return lines.map((line) => JSON.parse(line, (key, it) => (UNSTORED.has(key) ? undefined : it)));
}
