import type { ArchivedFile } from '../../src/index.ts';

/** A member of a ZIP file, which may state another size than it has. */
export function packed(path: string, content: string | Uint8Array, size?: number): ArchivedFile {
  const bytes = Buffer.from(content);
  return {
    path,
    size: size ?? bytes.length,
    async open() {
      let at = 0;
      const read = async (length: number) => {
        at += length;
        return bytes.subarray(at - length, at);
      };
      return { read, close: async () => {} };
    },
  };
}
