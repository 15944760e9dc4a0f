// How a kind of record in second logs is declared.

import { bytes, oneOf, type Schema } from '../../encoding/schema.ts';
import type { Meaning } from './meaning.ts';

export interface SecondKindRules extends Meaning {
  readonly body: Schema<object>;
  /** It says something about the message that its `of` names, and expires with that message. */
  readonly isRelation?: true;
  /** It is a note about the day in its `date`. Such notes pile up, so they are read by the month, and not with their message. */
  readonly isDated?: true;
  /** It has words, files or drawings of a person. It expires, and a pool may hide it from newcomers. */
  readonly isContent?: true;
  /** Records of this kind stay in force however old they are, so a device reads them at each start. */
  readonly isState?: true;
}

/** The version of a body. */
export const v = oneOf(1);
/** The id of a record, a user or a device. */
export const id = bytes(32);
/** 0 takes back an earlier 1. */
export const on = oneOf(0, 1);
