import type { ArchivedFile } from '../../src/index.ts';

export function archived(path: string, bytes: Uint8Array): ArchivedFile {
  const open = async () => {
    let at = 0;
    const read = async (length: number) => {
      at += length;
      return new Uint8Array(bytes.subarray(at - length, at));
    };
    return { read, close: async () => {} };
  };
  return { path, size: bytes.length, open };
}
