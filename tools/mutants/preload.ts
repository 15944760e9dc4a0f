// `MUTANT=ID node --import tools/mutants/preload.ts FILE.test.ts` runs a test file with that mutant.

import { putBack } from '../../clients/core/testing/month/mutants/mutant.ts';
import { MUTANTS } from './all-mutants.ts';
import { ROOT } from './mutant.ts';

const mutant = MUTANTS.find(({ id }) => id === process.env['MUTANT']);
if (mutant === undefined) throw new Error('MUTANT names no mutant');
putBack({ id: mutant.id, edits: [[mutant.file, mutant.from, mutant.to]] }, ROOT.href);
