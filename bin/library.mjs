// What `import 'rockpool'` loads: the sources in a clone, which need Node 24, or the bundle in the installed package.
import { existsSync } from 'node:fs';

const isClone = existsSync(new URL('main.ts', import.meta.url));
const main = isClone ? '../clients/desktop/src/connect.ts' : '../dist/library/index.js';

export const { connect, RockpoolError } = await import(main);
