// Tests and journeys start `rockpool` hundreds of times, and a bundle loads in less than half the time of the sources.
import { hash } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { build } from 'rolldown';
import { bundleOptions } from './release/bundle-options.ts';

const ROOT = join(import.meta.dirname, '..');
const BUNDLES = join(ROOT, 'node_modules', '.cache', 'bundles');
const UNUSED_MAX_MS = 24 * 3_600_000;

/** Bundles today's sources. From then on, bin/rockpool.cjs runs that bundle in all children of this process. */
export async function startProgramsFromBundle(): Promise<void> {
  const manifest = JSON.parse(fs.readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const external = Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies });
  const draft = join(BUNDLES, `draft-${process.pid}`);
  const { output } = await build(bundleOptions(draft, external));
  fs.writeFileSync(join(draft, 'package.json'), '{ "type": "module" }\n');
  // With its content as its name, a bundle keeps its compiled code, and never changes under another run.
  const name = hash('sha1', output.map((file) => (file.type === 'chunk' ? file.code : '')).join());
  const bundle = join(BUNDLES, name);
  if (fs.existsSync(bundle)) fs.rmSync(draft, { recursive: true });
  else fs.renameSync(draft, bundle);
  fs.utimesSync(bundle, new Date(), new Date());
  removeUnused();
  process.env['TEST_BUNDLE'] = join(bundle, 'main.js');
}

function removeUnused(): void {
  for (const name of fs.readdirSync(BUNDLES)) {
    const path = join(BUNDLES, name);
    const usedMs = fs.statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (Date.now() - usedMs > UNUSED_MAX_MS) fs.rmSync(path, { recursive: true, force: true });
  }
}
