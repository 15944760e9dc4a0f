// Lets the person choose a folder in the system's dialog. The agent lists and reads the folder, so its content never
// passes through the browser.

import type { ActionResult, FileSource } from '@rockpool/client-core';
import type { AskAgent, Chosen } from '@rockpool/client-core/window';
import { log } from '../../platform/log.ts';
import { ChosenFolder } from './chosen-folder.ts';
import { t } from './texts.ts';

class AgentFolder extends ChosenFolder {
  readonly #source: Promise<ActionResult<FileSource>>;

  constructor(askAgent: AskAgent, { id, name }: Chosen) {
    const measuring = askAgent('measureFolder', { id });
    super(name, async () => {
      const measured = await measuring;
      if (!measured.ok) throw new Error(measured.error.message);
      this.files = measured.value.files;
      this.size = measured.value.size;
    });
    this.#source = measuring.then((measured) => {
      if (!measured.ok) return measured;
      // The agent reads the content. The page calls `read` only to update its progress bar, so no data is needed.
      const read = async () => new Uint8Array(0);
      const size = measured.value.offeredSize;
      return { ok: true, value: { chosenId: id, name, size, mediaType: '', read } };
    });
  }

  override source(): Promise<ActionResult<FileSource>> {
    return this.#source;
  }
}

/** Returns false if the system has no folder dialog, in which case the browser's dialog must be used. */
export async function chooseFolderThroughAgent(
  askAgent: AskAgent,
  onChosen: (folder: ChosenFolder) => void,
): Promise<boolean> {
  const answer = await askAgent('choose', { kind: 'directory', title: t('attachFolder') });
  if (!answer.ok) log.warn('The agent has shown no dialog for folders.', answer.error);
  else for (const chosen of answer.value) onChosen(new AgentFolder(askAgent, chosen));
  return answer.ok;
}
