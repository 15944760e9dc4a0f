// A user's Windows, as Wine 10 imitates it. It shows how Windows treats files, pipes, processes and the registry. It shows nothing of
// access control lists, virus scanners, the firewall, consoles or Edge.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { waitUntil } from '../waiting.ts';
import type { Debian13 } from './debian-13.ts';

/** The name has what paths and command lines get wrong. */
const USER = 'Jörg M';
const RELAY = 'C:\\relay.mts';
const PRINTED_TIMEOUT_MS = 300_000;

export const PROFILE = `C:\\users\\${USER}`;

/** A program whose output goes to a file, because node.exe cannot use a pipe of Linux. */
export class WineProgram {
  readonly exitCode: Promise<number | null>;
  readonly #files: string;
  #hasEnded = false;

  constructor([program = '', ...args]: readonly string[], files: string) {
    this.#files = files;
    const output = fs.openSync(`${files}.out`, 'a');
    const child = spawn(program, args, { stdio: ['ignore', output, output] });
    fs.closeSync(output);
    this.exitCode = once(child, 'exit').then(([code]) => {
      this.#hasEnded = true;
      return code;
    });
  }

  get output(): string {
    return fs.readFileSync(`${this.#files}.out`, 'utf8');
  }

  /** Resolves to the first group of the pattern, once the program has printed it. */
  async printed(pattern: RegExp): Promise<string> {
    await waitUntil(
      `it prints ${pattern}`,
      PRINTED_TIMEOUT_MS,
      () => this.#hasEnded || pattern.test(this.output),
    );
    const found = pattern.exec(this.output);
    assert.ok(found, `it has ended without printing ${pattern}: ${this.output}`);
    return found[1] ?? found[0];
  }

  /** For a program of `Wine.startNode`. */
  type(line: string): void {
    fs.appendFileSync(`${this.#files}.in`, `${line}\n`);
  }
}

export class Wine {
  readonly #enter: readonly string[];
  readonly #directory: string;
  #programs = 0;

  private constructor(enter: readonly string[], directory: string) {
    this.#enter = enter;
    this.#directory = directory;
  }

  /** `directory` must be shared with the computer. Wine ends with the computer. */
  static async start(debian: Debian13, directory: string): Promise<Wine> {
    const env = {
      USER,
      HOME: directory,
      WINEPREFIX: join(directory, 'wine'),
      WINEDEBUG: '-all',
      // Wine would offer to download the first two, and the third adds entries to the menus of Linux.
      WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
    };
    fs.mkdirSync(env.WINEPREFIX);
    const wine = new Wine(debian.enter({ env }), directory);
    // Without this the server ends after each program, and takes seconds to start again.
    await wine.#start(['wineserver', '--persistent']).exitCode;
    await wine.run('wineboot', '--init');
    fs.copyFileSync(join(import.meta.dirname, 'wine-relay-main.ts'), wine.onLinux(RELAY));
    fs.mkdirSync(wine.onLinux('C:\\streams'));
    return wine;
  }

  /** Where a path on drive C: is on this machine. */
  onLinux(path: string): string {
    return join(this.#directory, 'wine', 'drive_c', ...path.split('\\').slice(1));
  }

  /** Resolves to the output. Rejects with it if the program fails. */
  async run(...command: readonly string[]): Promise<string> {
    const program = this.launch(...command);
    assert.equal(await program.exitCode, 0, `${command.join(' ')}: ${program.output}`);
    return program.output;
  }

  launch(...command: readonly string[]): WineProgram {
    return this.#start(['wine', ...command]);
  }

  /** Starts a script that takes input. */
  startNode(node: string, ...args: readonly string[]): WineProgram {
    const files = `C:\\streams\\${this.#programs++}`;
    fs.writeFileSync(this.onLinux(`${files}.in`), '');
    return this.#start(['wine', node, RELAY, `${files}.in`, ...args], this.onLinux(files));
  }

  #start(command: readonly string[], files = join(this.#directory, `${this.#programs++}`)) {
    return new WineProgram([...this.#enter, ...command], files);
  }
}
