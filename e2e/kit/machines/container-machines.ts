// Three machines with a container engine each, the image of deploy/README.md, DNS and a certificate authority.
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { keyHash } from '../deployment/deployment.ts';
import { LabEngine } from '../deployment/lab-engine.ts';
import { Operator } from '../deployment/operator.ts';
import { inlineOf } from '../deployment/page-commands.ts';
import { INTERNET, NatLab } from '../nat/nat-lab.ts';
import type { Servers } from '../servers/servers.ts';
import { Internet } from './internet.ts';
import { Machine } from './machine.ts';
import { ADDRESSES, addMachines, GATEWAY, HOST, namespaceOf } from './public-network.ts';

export interface ContainerMachines extends Servers {
  readonly lab: NatLab;
  readonly internet: Internet;
  /** A shell on each machine, in an empty folder. */
  readonly shells: readonly Operator[];
  /** Writes the compose file with the host name and these further lines of settings. */
  configure(shell: Operator, lines?: string): Promise<void>;
}

export async function buildContainerMachines(): Promise<ContainerMachines> {
  await using made = new AsyncDisposableStack();
  const engine = made.adopt(await LabEngine.start(), (it) => it.stopUnlessItRan());
  const directory = join(engine.directory, `one-${process.pid}`);
  await mkdir(directory);
  made.defer(() => rm(directory, { recursive: true }));
  const [build, image] = [
    inlineOf('deploy/README.md', 'Or build it'),
    join(directory, 'image.tar'),
  ];
  await engine.paste(`cd .. && ${build}`);
  await engine.docker('save', '--output', image, /rockpool:\S+/.exec(build)![0]);
  const lab = made.adopt(await NatLab.build(), (it) => it.remove());
  await addMachines(lab);
  const place = { address: GATEWAY, enter: lab.spaces.enter(INTERNET) };
  const internet = new Internet({ ...place, directory: join(directory, 'internet') });
  await internet.start();
  const shells: Operator[] = [];
  for (const [at, address] of ADDRESSES.entries()) {
    const own = {
      directory: join(directory, `${at + 1}`),
      enter: lab.spaces.enter(namespaceOf(at)),
    };
    const machine = new Machine({ ...own, lab: engine, address, nameServer: GATEWAY });
    await machine.build(image);
    made.defer(() => machine.remove());
    const folder = join(own.directory, 'rockpool');
    await mkdir(folder);
    const DOCKER_HOST = `unix://${own.directory}/docker.sock`;
    shells.push(new Operator(folder, { ...engine.environment, DOCKER_HOST }));
  }
  const authority = join(directory, 'authority.crt');
  await writeFile(authority, await readFile(internet.rootPath));
  const printed = await readFile(join(engine.deploy, 'machine', 'compose.yaml'), 'utf8');
  const kept = made.move();
  return {
    ...{ lab, internet, shells, enter: internet.enter },
    trustedKeys: internet.certificates.map(keyHash),
    configure({ deploy }, lines = '') {
      const trust = `ROCKPOOL_ACME_DIRECTORY: ${internet.directoryUrl}\nNODE_EXTRA_CA_CERTS: /authority.crt`;
      const text = printed
        .replace('pool.example.org', `${HOST}\n${trust}\n${lines}`.replaceAll('\n', '\n      '))
        .replace('- data:/data', `$&\n      - ${authority}:/authority.crt:ro`);
      return writeFile(join(deploy, 'compose.yaml'), text);
    },
    async lastWords() {
      const logs = shells.map((shell) => shell.compose('logs', '--tail', '30').catch(String));
      return (await Promise.all(logs)).join('\n\n');
    },
    discard: () => kept.disposeAsync(),
  };
}
