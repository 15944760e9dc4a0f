// `node --import shift-clock-main.ts?offsetMs=NUMBER` shifts the clock of a process and of its threads. In NODE_OPTIONS it
// also applies to child processes.
import { shiftClock } from './shift-clock.ts';

shiftClock(Number(new URL(import.meta.url).searchParams.get('offsetMs')));
