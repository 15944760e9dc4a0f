// `MUTANT=ID node --import ./tools/mutants/preload.ts FILE` runs a test or a program with that mutant.

import { putBack } from '@rockpool/system/testing';
import { MUTANTS } from './all-mutants.ts';

const mutant = MUTANTS.find(({ id }) => id === process.env['MUTANT']);
if (mutant === undefined) throw new Error('MUTANT names no mutant');
putBack(mutant);
