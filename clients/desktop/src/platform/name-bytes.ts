// Restores file names that are not UTF-8. The name in an offer is text, so such a name is offered as if it were
// Windows-1252, which has one character for each byte. A parameter of the media type marks such a name, and an agent on
// Linux saves the file under the original bytes.

import { isUtf8 } from 'node:buffer';
import { safeFileName } from '@rockpool/client-core/for-file-commands';

export const NAME_BYTES_PARAMETER = '; rockpool-name=bytes';

const CHARACTERS = new TextDecoder('windows-1252').decode(
  Uint8Array.from({ length: 256 }, (_, byte) => byte),
);

/** Returns the name's original bytes, or undefined unless those bytes are invalid UTF-8 and are safe to create and to print. */
export function nameBytes(name: string): Buffer | undefined {
  const numbers = Array.from(name, (character) => CHARACTERS.indexOf(character));
  const bytes = Buffer.from(numbers);
  const shown = bytes.toString();
  const isSafe = !numbers.includes(-1) && safeFileName(shown) === shown;
  return isSafe && !isUtf8(bytes) ? bytes : undefined;
}
