// What needs a person in a shared folder. A warning is printed when its text changes, so none has a number or a path.

import { shortId } from '../../agent/choose.ts';
import type { Folder } from './folder.ts';
import { NEEDS_WRITER, PAUSE_ADVICE, PROBLEM_ADVICE, reasonInWords } from './folder-advice.ts';
import { stateOf } from './folder-facts.ts';
import type { SharedFolders } from './shared-folders.ts';

export function folderWarnings(folders: SharedFolders, folder: Folder): readonly string[] {
  const { settings, failure = '', upkeep, parts } = folder;
  const [id, subject] = [shortId(settings.id), `The shared folder ${settings.definition.name}`];
  const state = stateOf(folders, folder);
  const pause = state === 'failed' ? reasonInWords(failure) : PAUSE_ADVICE[state]?.(id);
  if (pause !== undefined) return [`${subject} is paused. ${pause}`];
  const more = `\`rockpool folders status ${id}\` says more.`;
  const problems = [...upkeep.lasting].map((reason) => {
    const advice = PROBLEM_ADVICE[reason]?.(id) ?? more;
    return `${subject} has a file that is not in step: ${reasonInWords(reason)}. ${advice}`;
  });
  const others = [
    folders.followings(folder).some((it) => it.hasLongRefused) &&
      `${subject} is incomplete. ${NEEDS_WRITER}`,
    parts.ledger.counts.conflicts > 0 && `${subject} has conflict copies. ${more}`,
    (settings.binLoss?.files ?? 0) > 0 &&
      `${subject} has lost files from its bin before their 30 days, for lack of room. ${more}`,
  ];
  return [...problems, ...others.filter((it) => it !== false)];
}
