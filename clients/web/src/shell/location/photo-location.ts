// A photo or video is sent without the place where it was taken, unless the person wants that to be known. If that place may remain,
// the person is asked first.

import { SerialQueue } from '@rockpool/client-core/turns';
import { chosenOf, isUnchanged } from '../../platform/adapters/file-source.ts';
import { log } from '../../platform/log.ts';
import { eraseLocation } from './erase-location.ts';

export interface LocationFinding {
  /** The same file, unless a location was removed. */
  readonly withoutLocation: File;
  /** `unsure` could not be checked, or has a location that cannot be removed. */
  readonly rest: 'nothing' | 'unsure';
}

/** A name or type never decides what is changed. It only tells that an unknown content is meant as a photo. */
const PHOTO_NAME = /\.(jpe?g|jxl|hei[cf]|hif|avif|webp|png|tiff?|dng|raw)$/i;
const PHOTO_TYPE = /^image\/(?!svg)/;

/** The files whose location the person wants to send. */
export const keepsLocation = new WeakSet<File>();
const findings = new WeakMap<File, Promise<LocationFinding>>();
/** Files are examined one at a time, because somebody may attach hundreds. */
const examinations = new SerialQueue();

/** Never rejects. */
export function findLocation(file: File): Promise<LocationFinding> {
  const known = findings.get(file);
  if (known !== undefined) return known;
  const finding = examinations.run(() => examine(file));
  findings.set(file, finding);
  return finding;
}

/** What is sent in place of a chosen file. */
export async function fileToSend(file: File): Promise<File> {
  return keepsLocation.has(file) ? file : (await findLocation(file)).withoutLocation;
}

/** Returns the files that may still contain a location, so that the person must be asked before they are sent. */
export async function unsureAmong(files: readonly File[]): Promise<readonly File[]> {
  const unsure: File[] = [];
  for (const file of files) {
    if (!keepsLocation.has(file) && (await findLocation(file)).rest === 'unsure') unsure.push(file);
  }
  return unsure;
}

async function examine(file: File): Promise<LocationFinding> {
  const { name, type, lastModified } = file;
  try {
    const { kind, erased, doubt } = await eraseLocation(file);
    // The agent reads this file from the disk itself, so the page cannot remove its location, and the person must be asked.
    if (erased && chosenOf(file)) return { withoutLocation: file, rest: 'unsure' };
    const isUnknownPhoto = kind === 'other' && (PHOTO_TYPE.test(type) || PHOTO_NAME.test(name));
    return {
      withoutLocation: erased ? new File([erased], name, { type, lastModified }) : file,
      rest: doubt !== undefined || isUnknownPhoto ? 'unsure' : 'nothing',
    };
  } catch (cause) {
    log.warn('A file was not checked for a location.', cause);
    // The disk may answer again, and the file must then be checked anew.
    findings.delete(file);
    // A file that was changed or deleted fails again when it is sent, and the person is told so.
    return { withoutLocation: file, rest: (await isUnchanged(file)) ? 'unsure' : 'nothing' };
  }
}
