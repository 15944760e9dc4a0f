// Controls the container engine of deploy/lab, which is separate from any other engine on this machine.
import { readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isOnPath } from '../is-on-path.ts';
import { Operator, run } from './operator.ts';
import { settingsOf } from './page-commands.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const LAB = join(ROOT, 'deploy', 'lab');
const PROGRAMS = ['dockerd', 'docker', 'debootstrap'];
/** Changes of tracked files that are not committed yet are tested too. */
const CLONE =
  'git clone --quiet . "$1" && git diff --binary HEAD | git -C "$1" apply --allow-empty';

export function caddyImage(): string {
  const file = readFileSync(join(ROOT, 'deploy', 'docker-compose.yml'), 'utf8');
  return /caddy:[\d.]+/.exec(file)![0];
}

/** Its folder `deploy` is that of a clean clone. */
export class LabEngine extends Operator {
  #ranBefore = true;

  /** Resolves to one sentence if this machine lacks something that the engine needs. */
  static async missingRequirement(): Promise<string | undefined> {
    if (process.getuid?.() !== 0) return 'it runs a container engine, which needs root';
    for (const program of PROGRAMS) {
      if (!(await isOnPath(program)))
        return `there is no ${program} (deploy/lab start installs it)`;
    }
    return run(LAB, ['tools'], process.env).then(
      () => undefined,
      ({ message }: Error) => message.replace(/.*deploy\/lab: /, ''),
    );
  }

  /** Starts the engine if it is not running. It has the base images then. */
  static async start(): Promise<LabEngine> {
    const lab = settingsOf((await run(LAB, ['env'], process.env)).replaceAll(' ', '\n'));
    const clone = join(dirname(lab['DOCKER_CONFIG']!), 'clone');
    // Nothing else of this process's environment, so that all settings come from .env.
    const { PATH, HOME, NODE_EXTRA_CA_CERTS } = process.env;
    const env = { PATH, HOME, NODE_EXTRA_CA_CERTS, ...lab };
    const engine = new LabEngine(join(clone, 'deploy'), env);
    engine.#ranBefore = await run('docker', ['info'], env).then(
      () => true,
      () => false,
    );
    await run(LAB, ['start'], process.env);
    const volumes = await run('docker', ['volume', 'ls', '-q', '--filter', 'name=rockpool'], env);
    if (volumes !== '') {
      await engine.stopUnlessItRan();
      const names = volumes.split('\n').join(', ');
      throw new Error(
        `the engine has volumes of an earlier run: ${names}; "deploy/lab clean" deletes them`,
      );
    }
    await rm(clone, { recursive: true, force: true });
    await run('sh', ['-c', CLONE, 'sh', clone], process.env, { cwd: ROOT });
    return engine;
  }

  /** Everything that the engine stores. */
  get directory(): string {
    return dirname(this.env['DOCKER_CONFIG']!);
  }

  /** The same engine for another folder `deploy`. Only the original stops it. */
  at(deploy: string): LabEngine {
    return new LabEngine(deploy, this.env);
  }

  async makeReleaseBases(): Promise<void> {
    await run(LAB, ['bases'], process.env);
  }

  /** With another DOCKER_HOST, it gives the same tools to another engine. */
  get environment(): NodeJS.ProcessEnv {
    return this.env;
  }

  async stopUnlessItRan(): Promise<void> {
    if (!this.#ranBefore) await run(LAB, ['down'], process.env);
  }

  async idOf(service: string): Promise<string> {
    const id = await this.compose('ps', '--all', '--quiet', service);
    if (id === '') throw new Error(`${service} has no container`);
    return id;
  }
}
