// Gets the passphrase that protects this device's keys when there is no keyring. It comes from a file, from standard
// input (the file `-`), or from the terminal.

import { createReadStream } from 'node:fs';
import type { CommandContext } from '@rockpool/cli';
import { decodeText } from '@rockpool/protocol/decode-text';
import type { PassphraseDecodings, PassphrasePort } from '../platform/adapters/master-key.ts';
import { hasValidLength } from '../platform/adapters/passphrase-encryption.ts';
import { AGENT_ERRORS, AgentError } from '../platform/agent-errors.ts';

const FILE_BYTES_MAX = 4096;

export function passphrasesOf({ env, terminal }: CommandContext): PassphrasePort {
  return {
    async ask(purpose) {
      const file = env['ROCKPOOL_PASSPHRASE_FILE'];
      if (file === '-') return fromFile(file, terminal.input);
      if (file !== undefined && file !== '') return fromFile(file);
      return purpose === 'unlock'
        ? terminal.askSecret?.('Passphrase of this device: ')
        : choose(terminal);
    },
  };
}

async function fromFile(
  path: string,
  input?: AsyncIterable<Uint8Array>,
): Promise<string | PassphraseDecodings> {
  try {
    // The file is read as a stream, because it may be a pipe from a program that first asks a person.
    const bytes = await firstBytes(input ?? createReadStream(path, { end: FILE_BYTES_MAX }));
    // Trailing white space is trimmed, because `echo` on Windows writes the space before `>` into the file.
    const text = decodeText(bytes)?.trimEnd();
    const former = new TextDecoder().decode(bytes).replace(/\r?\n$/, '');
    if (bytes.length <= FILE_BYTES_MAX) return text === former ? text : { text, former };
  } catch (error) {
    throw new AgentError('AGENT_PASSPHRASE_NEEDED', path, { cause: error });
  }
  throw new AgentError('AGENT_PASSPHRASE_UNFIT', path);
}

/** Stops reading once more than `FILE_BYTES_MAX` bytes have arrived. */
async function firstBytes(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  let bytes = Buffer.alloc(0);
  for await (const chunk of chunks) {
    bytes = Buffer.concat([bytes, chunk]);
    if (bytes.length > FILE_BYTES_MAX) break;
  }
  return bytes;
}

async function choose(terminal: CommandContext['terminal']): Promise<string | undefined> {
  if (terminal.askSecret === undefined) return undefined;
  terminal.error(
    "This computer has no keyring, so a passphrase protects this device's keys. Choose one with at\nleast 12 characters. You have to type it at every start.",
  );
  for (;;) {
    const first = await terminal.askSecret('Passphrase: ');
    if (first === undefined) return undefined;
    if (!hasValidLength(first)) {
      const { message, remedy } = AGENT_ERRORS.AGENT_PASSPHRASE_UNFIT;
      terminal.error(`${message} ${remedy}`);
      continue;
    }
    const second = await terminal.askSecret('Repeat the passphrase: ');
    if (second === undefined || first === second) return second;
    terminal.error('The two passphrases differ.');
  }
}
