// Stand-ins for the programs of a desktop that a test cannot use: the dialog for choosing files, and the file manager.
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { becomes } from '../waiting.ts';

export class DesktopPrograms {
  /** For the agent. */
  readonly env: Readonly<Record<string, string>>;
  readonly downloads: string;
  readonly #bin: string;

  private constructor(directory: string) {
    this.#bin = join(directory, 'bin');
    this.downloads = join(directory, 'Téléchargements');
    this.env = {
      PATH: `${this.#bin}:${process.env['PATH']}`,
      XDG_CONFIG_HOME: join(directory, 'config'),
    };
  }

  /** `browser` is the program that opens the addresses of pages. */
  static async install(directory: string, browser: string): Promise<DesktopPrograms> {
    const programs = new DesktopPrograms(directory);
    const config = join(directory, 'config');
    for (const path of [programs.#bin, programs.downloads, config])
      await mkdir(path, { recursive: true });
    await writeFile(join(config, 'user-dirs.dirs'), `XDG_DOWNLOAD_DIR="${programs.downloads}"\n`);
    const scripts = {
      zenity: 'cat "$0.answer"',
      'dbus-send': 'exit 1',
      'notify-send': 'echo "$@" >> "$0.shown"',
      'xdg-open': `case $1 in file:*) exec ${browser} "$1";; esac; printf %s "$1" > "$0.shown"`,
    };
    for (const [name, script] of Object.entries(scripts))
      await writeFile(join(programs.#bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
    return programs;
  }

  /** What the person picks in the next dialogs. */
  choose(...paths: readonly string[]): Promise<void> {
    return writeFile(join(this.#bin, 'zenity.answer'), `${paths.join('\n')}\n`);
  }

  /** Resolves to the path of what `save` adds to the downloads. */
  async saved(save: () => Promise<void>): Promise<string> {
    const before = await readdir(this.downloads);
    // An incomplete file has a hidden name.
    const added = async () =>
      (await readdir(this.downloads)).filter((it) => !before.includes(it) && !it.startsWith('.'));
    await save();
    await becomes(async () => (await added()).length, 1);
    return join(this.downloads, ...(await added()));
  }

  /** The arguments of the notifications that the agent has shown. */
  notifications(): Promise<string> {
    return readFile(join(this.#bin, 'notify-send.shown'), 'utf8').catch(() => '');
  }

  /** Waits until the file manager shows this directory. */
  shows(directory: string): Promise<void> {
    const shown = () => readFile(join(this.#bin, 'xdg-open.shown'), 'utf8').catch(() => '');
    return becomes(shown, directory);
  }
}
