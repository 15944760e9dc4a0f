// The data that a released version has stored, in e2e/released/COMMIT. Tests open copies of it.
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { copyFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { COMMAND } from '@rockpool/desktop/testing';

export const RELEASED = join(import.meta.dirname, '..', '..', 'released');
/** The only one of level 1. */
export const FIRST_RELEASE = 'e7a8086';
const CLOCK = pathToFileURL(join(import.meta.dirname, 'shift-clock-main.ts'));
const execute = promisify(execFile);

/** What the data contains: facts.json. */
export interface ReleasedFacts {
  /** When the data was made. Its devices end 90 days later, so tests set their clocks to this time. */
  readonly clock: string;
  readonly origin: string;
  readonly people: readonly string[];
  /** The pool that all people are in. */
  readonly pool: string;
  /** What the browser has received. */
  readonly messages: readonly string[];
  /** Written while the browser was closed. */
  readonly messageOfAgent: string;
  readonly files: readonly ReleasedFile[];
  /** Since 08f46f77. The data then also has a poll, and the events of a program that resumes. */
  readonly hasMailbox?: true;
}

interface ReleasedFile {
  readonly name: string;
  readonly sha256: string;
  /** Whether `rockpool receive` has yet to save it. */
  readonly offeredToAgent: boolean;
}

const factsOf = (commit: string): ReleasedFacts =>
  JSON.parse(readFileSync(join(RELEASED, commit, 'facts.json'), 'utf8'));

export class ReleasedData {
  readonly facts: ReleasedFacts;
  readonly backup: string;
  /** The data directories of the nodes, as `rockpool up` arranges them. */
  readonly cluster: string;
  readonly agent: string;
  /** The data directory of Chromium. */
  readonly profile: string;
  /** That of a locked browser. The first release has neither this nor `more`. */
  readonly locked: string;
  /** All other stored forms. */
  readonly more: string;
  /** From the current time to that of the data. */
  readonly clockOffsetMs: number;

  private constructor(facts: ReleasedFacts, directory: string) {
    this.facts = facts;
    this.backup = join(directory, 'backup');
    this.cluster = join(directory, 'cluster');
    this.agent = join(directory, 'agent');
    this.profile = join(directory, 'profile');
    this.locked = join(directory, 'locked');
    this.more = join(directory, 'more');
    this.clockOffsetMs = Date.parse(facts.clock) - Date.now();
  }

  /** The commits whose data is kept, the newest first. */
  static commits(): readonly string[] {
    const entries = readdirSync(RELEASED, { withFileTypes: true });
    const commits = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
    return commits.sort((a, b) => factsOf(b).clock.localeCompare(factsOf(a).clock));
  }

  /** Copies the data of a commit to an empty directory. */
  static async unpack(commit: string, directory: string): Promise<ReleasedData> {
    const from = join(RELEASED, commit);
    const data = new ReleasedData(factsOf(commit), directory);
    await copyFile(join(from, 'backup'), data.backup);
    const later = commit === FIRST_RELEASE ? [] : (['locked', 'more'] as const);
    for (const part of ['cluster', 'agent', 'profile', ...later] as const) {
      await unpack(join(from, `${part}.tar.gz`), data[part]);
    }
    return data;
  }

  /** The command line of `rockpool`, with the clock of the data. */
  get rockpool(): readonly string[] {
    return rockpoolWithClock(this.clockOffsetMs);
  }
}

export function rockpoolWithClock(offsetMs: number): readonly string[] {
  return ['env', `NODE_OPTIONS=--import=${CLOCK}?offsetMs=${offsetMs}`, process.execPath, COMMAND];
}

export async function unpack(archive: string, directory: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  await execute('tar', ['-xzf', archive, '-C', directory]);
}
