// Loaded before a node in a container, which cannot have a clock of its own: shifts Date.now() as the file `shift` beside it
// says. The file names the moment, so that the clock of all threads jumps at once.
import { readFileSync } from 'node:fs';

const READ_EVERY_MS = 200;
const { now } = Date;
const read = () =>
  readFileSync(new URL('shift', import.meta.url), 'utf8')
    .split(' ')
    .map(Number);
let shift = read();

setInterval(() => {
  shift = read();
}, READ_EVERY_MS).unref();
Date.now = () => {
  const [beforeMs = 0, atMs = 0, afterMs = 0] = shift;
  return now() + (now() < atMs ? beforeMs : afterMs);
};
