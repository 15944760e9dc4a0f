// Today's engine, and those of the releases since 0.2.0, which are unpacked from the git history.

import { glob } from 'node:fs/promises';
import { Engine as Today } from '../../src/engine/engine.ts';
import { ENTRIES_SHOWN } from '../../src/engine/limits.ts';
import type { createRockpool } from '../../src/index.ts';
import { rockpoolOf } from '../../src/rockpool.ts';
import { isEarly, type Release, type Version } from './steps.ts';

/** Of what today's engine offers, the steps use only what the release has too. */
type Engine = typeof createRockpool;

const COMMITS: Record<Release, string> = {
  '0.2.0': 'b3f8dd52',
  '0.3.0': '08f46f77',
  '0.4.0': '9630f90a',
};
const SOURCES = 'clients/core/src';

/** The model judges whole histories, also of pools that were never on the screen. */
function withWholeViews(Core: typeof Today, wrap: typeof rockpoolOf): Engine {
  return (platform) => wrap(new Core(platform, ENTRIES_SHOWN, ENTRIES_SHOWN));
}

const engines = new Map<Version, Engine>([['today', withWholeViews(Today, rockpoolOf)]]);

/** Loads all its modules, because virtual time does not wait for an import. */
export async function loadRelease(release: Release): Promise<void> {
  const { Program } = await import('../../../../e2e/kit/versions/program.ts');
  const missing = await Program.missingCommit(COMMITS[release]);
  if (missing !== undefined) throw new Error(missing);
  const program = await Program.releasedWithoutPage(COMMITS[release]);
  const index = await program.load<{ createRockpool: Engine }>(`${SOURCES}/index.ts`);
  for await (const path of glob(`${SOURCES}/**/*.ts`, { cwd: program.root })) {
    await program.load(path);
  }
  if (isEarly(release)) return void engines.set(release, index.createRockpool);
  const core = await program.load<{ Engine: typeof Today }>(`${SOURCES}/engine/engine.ts`);
  const api = await program.load<{ rockpoolOf: typeof rockpoolOf }>(`${SOURCES}/rockpool.ts`);
  engines.set(release, withWholeViews(core.Engine, api.rockpoolOf));
}

export function engineOf(version: Version): Engine {
  const engine = engines.get(version);
  if (engine === undefined) throw new Error(`the engine of ${version} is not loaded`);
  return engine;
}
