// Lets the person choose files in the system's dialog. The agent reads large files in place, so they never pass through
// the browser.

import type { AskAgent, ChosenFile } from '@rockpool/client-core/window';
import { log, logged } from '../log.ts';

/** A smaller file is copied instead of being read in place, so it stays available when the original is moved. */
const IN_PLACE_BYTES_MIN = 4 * 1024 * 1024;
/** A photo or video below this size is read into the page, which shrinks it and removes its location metadata. */
const PHOTO_BYTES_MAX = 200_000_000;

/**
 * A File whose content only the agent has. Only `size` and `slice().arrayBuffer()` work, which is enough to search the
 * file for location metadata.
 */
class AgentFile extends File {
  readonly chosen: ChosenFile;

  constructor(chosen: ChosenFile) {
    super([], chosen.name, { type: chosen.mediaType, lastModified: chosen.modifiedMs });
    this.chosen = chosen;
    Object.defineProperty(this, 'size', { value: chosen.size });
  }

  override slice(start = 0, end = this.size): Blob {
    const last = Math.min(end, this.size) - 1;
    const arrayBuffer = async () =>
      last < start
        ? new ArrayBuffer(0)
        : (await fetched(this.chosen, { range: `bytes=${start}-${last}` })).arrayBuffer();
    return Object.assign(new Blob(), { arrayBuffer });
  }
}

/** Returns undefined if the system has no file dialog, in which case the browser's dialog must be used. */
export async function chooseThroughAgent(
  askAgent: AskAgent,
  title: string,
): Promise<readonly File[] | undefined> {
  const answer = await askAgent('chooseFiles', { title });
  if (!answer.ok) return void log.warn('The agent has shown no dialog for files.', answer.error);
  const files: File[] = [];
  for (const chosen of answer.value) {
    const { size, mediaType, name, modifiedMs } = chosen;
    const isRead =
      size < (/^(image|video)\//.test(mediaType) ? PHOTO_BYTES_MAX : IN_PLACE_BYTES_MIN);
    const read = async () => (await fetched(chosen)).blob();
    // If the read fails, the agent reports the reason when the file is sent.
    const content = isRead ? await read().catch(logged('A chosen file was not read.')) : undefined;
    const options = { type: mediaType, lastModified: modifiedMs };
    files.push(content ? new File([content], name, options) : new AgentFile(chosen));
  }
  return files;
}

async function fetched({ url }: ChosenFile, headers: HeadersInit = {}): Promise<Response> {
  const response = await fetch(url, { headers });
  if (!response.ok) throw new Error(`the agent answers with status ${response.status}`);
  return response;
}
