// What `import 'rockpool/room'` loads in Node: the sources in a clone, which need Node 24, or the bundle in the installed package.
import { existsSync } from 'node:fs';

const isClone = existsSync(new URL('main.ts', import.meta.url));
const main = isClone ? '../clients/room/src/node.ts' : '../dist/library/room.js';

export const { join } = await import(main);
