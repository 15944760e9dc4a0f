// Defines how a kind of record in second logs is declared.

import { bytes, oneOf, type Schema } from '../../encoding/schema.ts';
import type { KindProperties } from './meaning.ts';

export interface SecondKindRules extends KindProperties {
  readonly body: Schema<object>;
  /** A record of this kind is about the message that its `of` names, and expires with that message. */
  readonly isRelation?: true;
  /**
   * A record of this kind is a relation about the day in its `date`. Such relations pile up, so they are read by the
   * month and not with their message.
   */
  readonly isDated?: true;
  /**
   * A record of this kind contains a person's words, files or drawings. Such a record expires, and a pool may hide it
   * from newcomers.
   */
  readonly isContent?: true;
  /** Records of this kind stay in force however old they are, so a device reads them at each start. */
  readonly isState?: true;
}

/** Every body has its version in the field `v`. */
export const v = oneOf(1);
/** The id of a record, a user or a device. */
export const id = bytes(32);
/** A record with `on: 0` undoes an earlier record with `on: 1`. */
export const on = oneOf(0, 1);
