import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { writeDeclarations } from '../release/build-library.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');

t.test(
  'the examples for programs are strict TypeScript with the packed declarations',
  async (t) => {
    const pages = globSync('docs/programming/*.md', { cwd: ROOT }).map(read);
    const examples = pages.flatMap((page) => [...page.matchAll(/^```js\n(.*?)^```/gms)]);
    t.ok(examples.length > 0);
    const compilerOptions = {
      strict: true,
      noEmit: true,
      module: 'nodenext',
      lib: ['esnext'],
      types: ['node'],
    };
    const project = t.testdir({
      ...Object.fromEntries(examples.map(([, code = ''], at) => [`example-${at + 1}.ts`, code])),
      'package.json': '{ "type": "module" }',
      'tsconfig.json': JSON.stringify({ compilerOptions }),
      node_modules: {
        rockpool: {
          'package.json': read('package.json'),
          // The package has the types of `rockpool/room` as they are.
          clients: { room: { src: { 'api.ts': read('clients/room/src/api.ts') } } },
        },
      },
    });
    writeDeclarations(join(project, 'node_modules', 'rockpool', 'dist', 'types'));
    const tsc = join(ROOT, 'node_modules', '.bin', 'tsc');
    const { status, stdout } = spawnSync(tsc, { cwd: project, encoding: 'utf8' });
    t.same({ status, stdout }, { status: 0, stdout: '' });
  },
);
