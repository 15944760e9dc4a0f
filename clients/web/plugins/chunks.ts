// Which modules share a file. Left to itself, the bundler makes a file for each feature of the engine and for each set of
// importers, and many small files compress badly.

import type { Rolldown } from 'vite';

/** The main file of a feature has the name of its folder. Recovery stays apart because of its library for elliptic curves. */
const ENGINE =
  /core[\\/]src[\\/](engine[\\/]signed-in|features[\\/](?!recovery)([\w-]+)[\\/]\2)\.ts$/;

/** A group also takes what its modules import, unless an earlier group has that. */
export const CHUNK_GROUPS: Rolldown.CodeSplittingGroup[] = [
  { name: 'first', tags: ['$initial'] },
  // Otherwise a visitor without an account would load the whole engine for what this screen shares with it.
  { name: 'visit', test: /start[\\/]visitor\.tsx$/ },
  { name: 'engine', test: (id) => ENGINE.test(id) },
  // Otherwise these parts of the welcome page would load all panes for what they share with them.
  { name: 'ways-in', test: /(join-form|carry-link|create-paper-key)\.tsx$/ },
  // Otherwise all that the panes share with a dialog that is loaded on use would become a small file.
  { name: 'home', test: /start[\\/]home\.tsx$/ },
];
