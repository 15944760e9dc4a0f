// The name of an offer is text. A name that is not UTF-8 is offered as if it were Windows-1252, which has one character for
// each byte. A parameter of the media type says so, and an agent on Linux saves the file under the original bytes.

import { isUtf8 } from 'node:buffer';
import { safeFileName } from '@rockpool/client-core/for-file-commands';

export const NAME_BYTES_PARAMETER = '; rockpool-name=bytes';

const CHARACTERS = new TextDecoder('windows-1252').decode(
  Uint8Array.from({ length: 256 }, (_, byte) => byte),
);

/** Undefined unless the name stands for bytes that are not UTF-8, and that are safe to create and to print. */
export function nameBytes(name: string): Buffer | undefined {
  const numbers = Array.from(name, (character) => CHARACTERS.indexOf(character));
  const bytes = Buffer.from(numbers);
  const shown = bytes.toString();
  const isSafe = !numbers.includes(-1) && safeFileName(shown) === shown;
  return isSafe && !isUtf8(bytes) ? bytes : undefined;
}
