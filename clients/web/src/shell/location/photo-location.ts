// Removes the location from a photo or video before it is sent, unless the person chooses to include the location. If a
// location may remain, the person is asked first.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { chosenOf, isUnchanged } from '../../platform/adapters/file-source.ts';
import { log } from '../../platform/log.ts';
import { eraseLocation } from './erase-location.ts';

export interface LocationFinding {
  /** A copy of the file without its location, or the original file if nothing was removed. */
  readonly withoutLocation: File;
  /** `unsure` means that the file could not be checked, or has a location that cannot be removed. */
  readonly rest: 'nothing' | 'unsure';
}

/**
 * The content alone decides what is erased. Name and media type only identify a photo in an unknown format, about which
 * the person must be asked.
 */
const PHOTO_NAME = /\.(jpe?g|jxl|hei[cf]|hif|avif|webp|png|tiff?|dng|raw)$/i;
const PHOTO_TYPE = /^image\/(?!svg)/;

/** The files whose location the person wants to send. */
export const keepsLocation = new WeakSet<File>();
const findings = new WeakMap<File, Promise<LocationFinding>>();
/** Files are examined one at a time, because somebody may attach hundreds. */
const examinations = new SerialQueue();

/** Examines the file for a location and caches the result. Never rejects. */
export function findLocation(file: File): Promise<LocationFinding> {
  const known = findings.get(file);
  if (known !== undefined) return known;
  const finding = examinations.run(() => examine(file));
  findings.set(file, finding);
  return finding;
}

/** Returns the file without its location, or the original file if the person wants to send the location. */
export async function fileToSend(file: File): Promise<File> {
  return keepsLocation.has(file) ? file : (await findLocation(file)).withoutLocation;
}

/** Returns the files that may still contain a location. The person must be asked before these files are sent. */
export async function filesWithPossibleLocation(files: readonly File[]): Promise<readonly File[]> {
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
    // The result is not cached, because the disk may respond again later, and the file must then be checked again.
    findings.delete(file);
    // No question is needed for a file that was changed or deleted, because sending it fails too and the person is told
    // then.
    return { withoutLocation: file, rest: (await isUnchanged(file)) ? 'unsure' : 'nothing' };
  }
}
