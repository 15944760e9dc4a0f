// An operator's shell in the folder `deploy`, with one container engine.
import { type ExecFileException, execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { settingsOf } from './page-commands.ts';

/** Long enough to build the images on a busy machine. */
const COMMAND_TIMEOUT_MS = 1_200_000;
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;
const REPORTED_CHARACTERS_MAX = 6_000;

/** Undefined stands for a line that .env does not have. */
export type Settings = Readonly<Record<string, string | undefined>>;

interface RunOptions {
  readonly cwd?: string;
  /** Types the words that a command asks for to continue. */
  readonly confirms?: true;
}

export class Operator {
  readonly deploy: string;
  protected readonly env: NodeJS.ProcessEnv;

  constructor(deploy: string, env: NodeJS.ProcessEnv) {
    this.deploy = deploy;
    this.env = env;
  }

  /** Runs lines in a terminal, without a pause, until one fails. Resolves to what the terminal shows. */
  async paste(lines: string, options: RunOptions = {}): Promise<string> {
    const args = ['--quiet', '--return', '--command', `set -e\n${lines}`, '/dev/null'];
    const env = { ...this.env, SHELL: '/bin/bash', COMPOSE_PROGRESS: 'plain' };
    const shown = await run('script', args, env, { cwd: this.deploy, ...options });
    return stripVTControlCharacters(shown).replaceAll('\r', '');
  }

  docker(...args: readonly string[]): Promise<string> {
    return run('docker', args, this.env, { cwd: this.deploy });
  }

  compose(...args: readonly string[]): Promise<string> {
    return this.docker('compose', ...args);
  }

  /** Changes lines of .env. Resolves to a function that undoes it. */
  async configure(settings: Settings): Promise<() => Promise<void>> {
    const path = join(this.deploy, '.env');
    const before = existsSync(path) ? await readFile(path, 'utf8') : '';
    const lines = Object.entries({ ...settingsOf(before), ...settings })
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => `${name}=${value}\n`);
    await writeFile(path, lines.join(''));
    return () => writeFile(path, before);
  }

  async apply(): Promise<void> {
    await this.paste('./apply');
  }
}

/** Resolves to the program's output. Rejects with the end of what it has printed. */
export function run(
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  { cwd, confirms }: RunOptions = {},
): Promise<string> {
  const options = { env, timeout: COMMAND_TIMEOUT_MS, maxBuffer: OUTPUT_BYTES_MAX, cwd };
  return new Promise((resolve, reject) => {
    const ended = (error: ExecFileException | null, printed: string, complaint: string): void => {
      if (error === null) {
        resolve(printed.trimEnd());
        return;
      }
      const late = error.killed === true ? `took over ${COMMAND_TIMEOUT_MS} ms: ` : '';
      const reason = `${printed}${complaint}`.trim().slice(-REPORTED_CHARACTERS_MAX);
      reject(new Error(`${program} ${args.join(' ')}: ${late}${reason || error.message}`));
    };
    const child = execFile(program, args, options, ended);
    if (!confirms) return;
    let unanswered = '';
    child.stdout?.on('data', (text) => {
      unanswered += text;
      const [, words] = /Type "(.+)" to continue/.exec(unanswered) ?? [];
      if (words === undefined) return;
      unanswered = '';
      child.stdin?.write(`${words}\n`);
    });
  });
}
