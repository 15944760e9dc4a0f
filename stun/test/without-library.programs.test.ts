// Tests the server when the library koffi, which batches need, cannot be loaded. A copy of this package runs in a
// directory where koffi is missing, has no binary, or has an invalid binary. The server then answers without batches
// and logs one warning.
import { execFile } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import t, { type Test } from 'tap';
import { platformHasBatches } from '../src/batched/libc.ts';

const PACKAGE = join(import.meta.dirname, '..');
const KOFFI = dirname(createRequire(import.meta.url).resolve('koffi'));
/** e_machine of an ELF file (elf(5)), and two processors. */
const MACHINE_AT = 18;
const EM_X86_64 = 62;
const EM_AARCH64 = 183;

const ASK = `
import { startStunServer } from './src/server.ts';
import { probeStun } from './src/probe.ts';
const warned = [];
const logger = { warn: (fields, message) => warned.push({ ...fields, message }) };
const server = await startStunServer({ port: 0, addresses: ['127.0.0.1'], logger });
const { ok } = await probeStun({ host: '127.0.0.1', port: server.port });
console.log(JSON.stringify({ ok, batched: server.batched, warned }));
await server.close();
`;

interface Output {
  readonly ok: boolean;
  readonly batched: boolean;
  readonly warned: readonly { readonly fault: string; readonly message: string }[];
}

/**
 * Runs a copy of this package in a new directory and returns its output. `put` installs the packages that the copy
 * can find.
 */
async function runCopy(t: Test, put: (modules: string, source: string) => void): Promise<Output> {
  const place = mkdtempSync(join(tmpdir(), 'rockpool-stun-'));
  t.teardown(() => rmSync(place, { recursive: true }));
  cpSync(join(PACKAGE, 'src'), join(place, 'src'), { recursive: true });
  cpSync(join(PACKAGE, 'package.json'), join(place, 'package.json'));
  writeFileSync(join(place, 'ask.ts'), ASK);
  mkdirSync(join(place, 'node_modules/@rockpool'), { recursive: true });
  symlinkSync(join(PACKAGE, '../system'), join(place, 'node_modules/@rockpool/system'));
  put(join(place, 'node_modules'), join(place, 'src'));
  const { stdout } = await promisify(execFile)(process.execPath, [join(place, 'ask.ts')]);
  return JSON.parse(stdout);
}

function putKoffi(modules: string): void {
  const lean = (path: string) => !['doc', 'vendor'].includes(basename(path));
  cpSync(KOFFI, join(modules, 'koffi'), { recursive: true, filter: lean });
}

/** Installs koffi with binaries that `change` has modified. */
function putBinaries(modules: string, change: (binary: Buffer) => Buffer): void {
  putKoffi(modules);
  const ours = join(modules, '@koromix');
  cpSync(join(KOFFI, '..', '@koromix'), ours, { recursive: true });
  for (const name of readdirSync(ours, { recursive: true, encoding: 'utf8' })) {
    const path = join(ours, name);
    if (name.endsWith('.node')) writeFileSync(path, change(readFileSync(path)));
  }
}

function ofAnotherProcessor(binary: Buffer): Buffer {
  const machine = binary.readUInt16LE(MACHINE_AT);
  binary.writeUInt16LE(machine === EM_X86_64 ? EM_AARCH64 : EM_X86_64, MACHINE_AT);
  return binary;
}

if (platformHasBatches()) {
  t.test('with a complete koffi the server answers in batches', async (t) => {
    const output = await runCopy(t, (modules) => putBinaries(modules, (binary) => binary));
    t.same(output, { ok: true, batched: true, warned: [] });
  });

  const places: readonly [string, (modules: string, source: string) => void][] = [
    ['the library is missing', () => {}],
    ['the library has no binary', putKoffi],
    [
      'its binary is not a library',
      (modules) => putBinaries(modules, () => Buffer.from('version https://example.org/pointer')),
    ],
    ['its binary is for another processor', (modules) => putBinaries(modules, ofAnotherProcessor)],
    [
      'the thread does not start',
      (modules, source) => {
        putBinaries(modules, (binary) => binary);
        rmSync(join(source, 'batched', 'batch-worker.ts'));
      },
    ],
  ];
  for (const [fault, put] of places) {
    t.test(
      `if ${fault}, the server answers one datagram at a time and logs the reason`,
      async (t) => {
        const { ok, batched, warned } = await runCopy(t, put);
        t.ok(ok, 'it answered');
        t.notOk(batched);
        t.equal(warned.length, 1, JSON.stringify(warned));
        t.match(warned[0]?.message, /^STUN answers one datagram at a time/);
        t.ok(warned[0]?.fault);
        t.notMatch(warned[0]?.fault, /\n/);
      },
    );
  }
}
