// Reads the CPU time of a process, including all threads that have ended: fields 14 and 15 of /proc/PID/stat
// (proc_pid_stat(5)). The unit is a hundredth of a second on every machine.
import { readFileSync } from 'node:fs';

const TICKS_PER_SECOND = 100;
const UTIME_AFTER_NAME = 11;
const CHILDREN_UTIME_AFTER_NAME = 13;

/** The user and system time that the process has used so far. */
export function processCpuSeconds(pid: number): number {
  return cpuSecondsOf(readFileSync(`/proc/${pid}/stat`, 'utf8'));
}

export function totalCpuSeconds(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + processCpuSeconds(pid), 0);
}

/** Parses the text of /proc/PID/stat. The program's name in it may contain any character. */
export function cpuSecondsOf(stat: string): number {
  return secondsAt(stat, UTIME_AFTER_NAME);
}

/** The time of the children that have ended, and of theirs. */
export function childrenCpuSecondsOf(stat: string): number {
  return secondsAt(stat, CHILDREN_UTIME_AFTER_NAME);
}

/** The system time follows the user time. */
function secondsAt(stat: string, userField: number): number {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const ticks = Number(fields[userField]) + Number(fields[userField + 1]);
  if (!Number.isSafeInteger(ticks)) throw new Error('/proc/PID/stat has an unknown format');
  return ticks / TICKS_PER_SECOND;
}
