// Saves a large file as a second name of the agent's blob, so that its bytes are written only once.

import { type FileHandle, link, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { AgentConnection } from '../control/control-client.ts';
import type { FileId } from '../control/file-messages.ts';
import { stampOf } from '../originals/original.ts';
import { isHole } from './holes.ts';

/** The runs of zeros that a copy would leave out have this length, and begin at its multiples. */
export const HOLE_BYTES = 8 * 1024 * 1024;
const HOLE_SAMPLE_BYTES = 64 * 1024;
const SET_GROUP_ID = 0o2000;

interface OpenBlob extends FileId {
  readonly blob: string;
  readonly path: string;
  readonly handle: FileHandle;
}

export class HardLink {
  readonly #agent: AgentConnection;
  readonly #blob: OpenBlob;
  #isMade = false;

  constructor(agent: AgentConnection, blob: OpenBlob) {
    this.#agent = agent;
    this.#blob = blob;
  }

  /** False if the file must be copied. The agent learns of the link first, so that it never trusts an edited blob. */
  async make(target: string): Promise<boolean> {
    const { pool, entry, blob, path, handle } = this.#blob;
    if (!(await this.#isLikeCopyIn(dirname(target)))) return false;
    if ((await this.#agent.request({ op: 'hardLink', pool, entry, blob })) !== true) return false;
    try {
      await link(path, target);
    } catch {
      await this.#agent.request({ op: 'hardLinked' });
      return false;
    }
    this.#isMade = true;
    await handle.utimes(new Date(), new Date()).catch(() => {});
    return true;
  }

  /** Runs the last changes of the file's names, and tells the agent its stamp after them, which spares it the hashing. */
  async finish<T>(rename: () => Promise<T>): Promise<T> {
    if (!this.#isMade) return rename();
    const before = await this.#blob.handle.stat({ bigint: true });
    const result = await rename();
    const after = await this.#blob.handle.stat({ bigint: true });
    const stamp = after.mtimeNs === before.mtimeNs && { stamp: stampOf(after) };
    // The file is saved, even if the agent has ended.
    await this.#agent.request({ op: 'hardLinked', ...stamp }).catch(() => {});
    return result;
  }

  /** Whether a link is possible, and has the owner, the group and the holes that a copy would get. */
  async #isLikeCopyIn(directory: string): Promise<boolean> {
    const { handle } = this.#blob;
    const [blob, parent] = await Promise.all([handle.stat(), stat(directory)]);
    const inheritsGroup = process.platform !== 'linux' || (parent.mode & SET_GROUP_ID) !== 0;
    const group = inheritsGroup ? parent.gid : process.getegid?.();
    if (blob.dev !== parent.dev || blob.uid !== process.geteuid?.() || blob.gid !== group)
      return false;
    const sample = Buffer.alloc(HOLE_SAMPLE_BYTES);
    for (let at = 0; at < blob.size; at += HOLE_BYTES) {
      const { bytesRead } = await handle.read(sample, 0, sample.length, at);
      if (isHole(sample.subarray(0, bytesRead))) return false;
    }
    return true;
  }
}
