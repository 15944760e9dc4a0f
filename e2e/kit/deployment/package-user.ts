// An ordinary user who installs Rockpool's npm package outside the clone, with a Node of their choice.
import { execFile } from 'node:child_process';
import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';

const ROOT = join(import.meta.dirname, '..', '..', '..');
/** The id of the account "nobody", which is used if root runs the tests. */
const NOBODY = '65534';
const COMMAND_TIMEOUT_MS = 280_000;
/** Variables of the npm that runs the tests, and directories of its user. */
const FOREIGN_VARIABLE = /^(npm_|XDG_|INIT_CWD$|NODE_COMPILE_CACHE$|NODE_OPTIONS$)/i;
const execute = promisify(execFile);

/** Versions that belong together, because a Node brings its npm. */
export interface Toolchain {
  readonly node: string;
  readonly npm: string;
}

/** The oldest that README.md allows. */
export const OLD_NODE: Toolchain = { node: '20.20.2', npm: '10.8.2' };

/** A project with the package, and the command lines that run these programs there. */
export interface Installation {
  readonly project: string;
  readonly rockpool: readonly string[];
  readonly node: readonly string[];
}

export class PackageUser {
  readonly home: string;
  readonly #isRoot = process.getuid?.() === 0;
  /** By version of Node: the directory with its programs. */
  readonly #toolchains = new Map<string, Promise<string>>();

  private constructor(home: string) {
    this.home = home;
  }

  static async create(): Promise<PackageUser> {
    const user = new PackageUser(await mkdtemp(join(tmpdir(), 'home-')));
    await user.own(user.home);
    return user;
  }

  /** Makes the package from this clone, in a file that the user can read. */
  async packClone(): Promise<string> {
    const options = ['--silent', '--pack-destination', this.home];
    const packed = await run(['npm', 'pack', ...options], ROOT);
    return join(this.home, packed.trim().split('\n').at(-1) ?? '');
  }

  /** Makes a git repository with the last commit of this clone. Resolves to its URL for npm. */
  async publishClone(): Promise<string> {
    const repository = join(this.home, 'rockpool.git');
    await run(['git', 'clone', '--quiet', '--bare', '--no-hardlinks', ROOT, repository], ROOT);
    await this.own(repository);
    return `git+file://${repository}`;
  }

  /** Installs a package in a new directory. */
  async install(source: string, { node, npm }: Toolchain): Promise<Installation> {
    const project = await this.directory('project-');
    const path = [join(project, 'node_modules', '.bin'), await this.#toolchain({ node, npm })];
    const command = this.#commandLine(path);
    await run([...command, 'npm', 'install', source], project);
    return { project, rockpool: [...command, 'rockpool'], node: [...command, 'node'] };
  }

  /** Installs a package with `--global` under a new prefix. Resolves to the command line of `rockpool`. */
  async installGlobally(source: string, toolchain: Toolchain): Promise<readonly string[]> {
    const prefix = await this.directory('prefix-');
    const command = this.#commandLine([join(prefix, 'bin'), await this.#toolchain(toolchain)]);
    await run([...command, 'npm', 'install', '--global', '--prefix', prefix, source], this.home);
    return [...command, 'rockpool'];
  }

  /** The command line of the user's shell in this directory. Its last argument is still to come: the lines to run. */
  async shell(directory: string, toolchain: Toolchain): Promise<readonly string[]> {
    const command = this.#commandLine([await this.#toolchain(toolchain)]);
    return [...command, 'env', `--chdir=${directory}`, 'bash', '-e', '-c'];
  }

  /** Makes a directory that belongs to the user. */
  async directory(prefix: string): Promise<string> {
    const directory = await mkdtemp(join(this.home, prefix));
    await this.own(directory);
    return directory;
  }

  async own(path: string): Promise<void> {
    if (this.#isRoot) await run(['chown', '--recursive', `${NOBODY}:${NOBODY}`, path], ROOT);
  }

  async leave(): Promise<void> {
    await rm(this.home, { recursive: true, force: true });
  }

  #toolchain(versions: Toolchain): Promise<string> {
    const known = this.#toolchains.get(versions.node) ?? this.#fetchToolchain(versions);
    this.#toolchains.set(versions.node, known);
    return known;
  }

  async #fetchToolchain({ node, npm }: Toolchain): Promise<string> {
    const directory = join(this.home, `node-${node}`);
    await mkdir(directory, { recursive: true });
    const isOurs = node === process.versions.node;
    const fetched = isOurs ? [] : [`node-${process.platform}-${process.arch}@${node}`];
    await run(['npm', 'install', '--prefix', directory, ...fetched, `npm@${npm}`], directory);
    const programs = join(directory, 'node_modules', '.bin');
    // A copy, because the user may not be able to read this clone.
    if (isOurs) await copyFile(process.execPath, join(programs, 'node'));
    return programs;
  }

  #commandLine(path: readonly string[]): readonly string[] {
    const ids = [`--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'];
    const foreign = Object.keys(process.env).filter((name) => FOREIGN_VARIABLE.test(name));
    const systemPath = (process.env['PATH'] ?? '')
      .split(delimiter)
      .filter((directory) => !directory.includes('node_modules'));
    return [
      ...(this.#isRoot ? ['setpriv', ...ids] : []),
      'env',
      ...foreign.map((name) => `--unset=${name}`),
      `HOME=${this.home}`,
      `PATH=${[...path, ...systemPath].join(delimiter)}`,
    ];
  }
}

/** Resolves to the output. Rejects with it if the command fails. */
async function run([program = '', ...args]: readonly string[], cwd: string): Promise<string> {
  const { stdout } = await execute(program, args, { cwd, timeout: COMMAND_TIMEOUT_MS });
  return stdout;
}
