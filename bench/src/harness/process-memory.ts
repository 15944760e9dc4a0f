// Reads the memory of a process (proc_pid_smaps(5)).
import { readFileSync } from 'node:fs';

/** KiB of heaps, buffers and stacks. Excludes mapped files, which processes of the same program share. */
export function processAnonymousKib(pid: number): number {
  return anonymousKibOf(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8'));
}

/** KiB of all resident memory, including mapped files. */
export function processResidentKib(pid: number): number {
  return kibOf(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8'), /^Rss:\s+(\d+) kB$/m);
}

/** The proportional set size (PSS): shared memory is divided among its processes, so their figures can be added up. */
export function processProportionalKib(pid: number): number {
  return kibOf(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8'), /^Pss:\s+(\d+) kB$/m);
}

/** Like the PSS without mapped files, whose share changes when the same program starts or ends elsewhere on the machine. */
export function processAllocatedKib(pid: number): number {
  const rollup = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8');
  return kibOf(rollup, /^Pss_Anon:\s+(\d+) kB$/m) + kibOf(rollup, /^Pss_Shmem:\s+(\d+) kB$/m);
}

/** Parses the text of /proc/PID/smaps_rollup, in which kB means KiB. */
export function anonymousKibOf(rollup: string): number {
  return kibOf(rollup, /^Anonymous:\s+(\d+) kB$/m);
}

function kibOf(rollup: string, line: RegExp): number {
  const kib = line.exec(rollup)?.[1];
  if (kib === undefined) throw new Error('/proc/PID/smaps_rollup has an unknown format');
  return Number(kib);
}
