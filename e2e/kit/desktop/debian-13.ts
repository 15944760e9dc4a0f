// A computer with Debian 13, made of a folder and namespaces. Wine 8 of Debian 12 cannot start Node 24.
// Whatever a test installs there is gone afterwards, and its network has only loopback.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { NetworkNamespaces } from '../network/network-namespaces.ts';

const execute = promisify(execFile);
const PACKAGES = [
  ...['wine', 'wine64'],
  ...['dbus-x11', 'xvfb', 'openbox', 'xfce4-panel', 'dunst', 'xdotool', 'zenity'],
  ...['chromium', 'gnome-keyring', 'xdg-utils', 'fonts-dejavu-core'],
];
const MIRROR = 'http://deb.debian.org/debian';
/** A folder that has Debian 13 already. Without it, the first run makes one in /var/tmp. */
const GIVEN = process.env['ROCKPOOL_TEST_DEBIAN_13'];
const NAMESPACE = 'computer';
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const COMMAND_TIMEOUT_MS = 280_000;
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

/** Its arguments: the folder, an empty directory, and the directories to share. It keeps the mounts until its input ends. */
const MOUNT = `set -e
folder=$1 layer=$2; shift 2
mount -t tmpfs layer "$layer"
cd "$layer"; mkdir upper work root
mount -t overlay root -o "lowerdir=$folder,upperdir=upper,workdir=work" root
for path in /proc /sys /dev "$@"; do mkdir -p "root$path"; mount --rbind "$path" "root$path"; done
mount -t tmpfs shm root/dev/shm
cd root; mkdir .former; pivot_root . .former; umount --lazy /.former
echo mounted; read -r _ || true`;

export interface RunOptions {
  /** The id of the user and of the group. Root by default. */
  readonly user?: number;
  /** The program gets only these variables, PATH and LANG. */
  readonly env?: Readonly<Record<string, string>>;
}

export class Debian13 {
  readonly #namespaces: NetworkNamespaces;
  readonly #keeper: ChildProcess;
  readonly #layer: string;

  private constructor(namespaces: NetworkNamespaces, keeper: ChildProcess, layer: string) {
    this.#namespaces = namespaces;
    this.#keeper = keeper;
    this.#layer = layer;
  }

  static missingRequirement(): Promise<string | undefined> {
    const debootstrap = { program: 'debootstrap', from: 'debootstrap' };
    return NetworkNamespaces.missingRequirement(GIVEN === undefined ? [debootstrap] : []);
  }

  /** The directories in `shared` have the same paths inside. The first start on a machine takes about ten minutes. */
  static async start(shared: readonly string[]): Promise<Debian13> {
    const folder = GIVEN ?? (await cachedFolder());
    const layer = await mkdtemp(join(tmpdir(), 'rockpool-debian-13-'));
    const namespaces = await NetworkNamespaces.open('debian');
    await namespaces.add(NAMESPACE);
    const mount = ['unshare', '--mount', 'sh', '-c', MOUNT, 'sh', folder, layer, ...shared];
    const [program = '', ...args] = [...namespaces.enter(NAMESPACE), ...mount];
    const keeper = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    const debian = new Debian13(namespaces, keeper, layer);
    await once(keeper.stdout, 'readable');
    if (keeper.stdout.read() !== null) return debian;
    await debian.stop();
    throw new Error(`${folder} could not be mounted`);
  }

  /** Arguments before a program of this machine, such as a node or a browser, that put it into the computer's network. */
  get network(): readonly string[] {
    return this.#namespaces.enter(NAMESPACE);
  }

  /** Arguments before a program of the computer that run it there, with the same process id. */
  enter({ user = 0, env = {} }: RunOptions = {}): readonly string[] {
    const variables = Object.entries({ PATH, LANG: 'C.UTF-8', ...env });
    return [
      ...['nsenter', `--target=${this.#keeper.pid}`, '--mount', '--net'],
      ...[`--setuid=${user}`, `--setgid=${user}`],
      ...['/usr/bin/env', '-i', ...variables.map(([name, value]) => `${name}=${value}`)],
    ];
  }

  /** Resolves to the output. Rejects with it if the program fails. */
  async run(command: readonly string[], options?: RunOptions): Promise<string> {
    const [program = '', ...args] = [...this.enter(options), ...command];
    const limits = { timeout: COMMAND_TIMEOUT_MS, maxBuffer: OUTPUT_BYTES_MAX };
    return (await execute(program, args, limits)).stdout;
  }

  /** Also ends every process in the computer's network. */
  async stop(): Promise<void> {
    await this.#namespaces.remove();
    await rm(this.#layer, { recursive: true, force: true });
  }
}

async function cachedFolder(): Promise<string> {
  const version = createHash('sha256').update(PACKAGES.join()).digest('hex').slice(0, 12);
  const folder = `/var/tmp/rockpool-debian-13-${version}`;
  if (existsSync(folder)) return folder;
  const draft = `${folder}.draft`;
  await rm(draft, { recursive: true, force: true });
  await mkdir(draft);
  // Their mounts end with their mount namespace, so removing a draft never reaches this machine's /dev.
  const run = (...command: string[]) =>
    execute('unshare', ['--mount', ...command], {
      env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive', TMPDIR: '/tmp' },
      maxBuffer: OUTPUT_BYTES_MAX,
    });
  await run('debootstrap', '--variant=minbase', 'trixie', draft, MIRROR);
  for (const file of ['/etc/hosts', '/etc/resolv.conf']) await copyFile(file, join(draft, file));
  // This keeps packages from starting their services.
  await writeFile(join(draft, 'usr/sbin/policy-rc.d'), '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  const install = `mount -t proc proc /proc && apt-get install --yes --no-install-recommends "$@" && apt-get clean`;
  await run('chroot', draft, 'sh', '-c', install, 'sh', ...PACKAGES);
  await rename(draft, folder);
  return folder;
}
