import { createReadStream } from 'node:fs';
import { verifyBackup } from '@rockpool/cluster';

/** The signed statements of all accounts and pools in a backup, each after its key. They never change. */
export async function linksInBackup(path: string): Promise<readonly Buffer[]> {
  const links: Buffer[] = [];
  await verifyBackup(createReadStream(path), (part) => {
    if (part.kind !== 'rows') return;
    for (const row of part.rows) if (isLinkKey(row[0])) links.push(Buffer.concat(row));
  });
  return links;
}

/** [STO-2]: kind (0x20) | group (4) | slot (2) | key of the directory, which begins with U or P for a chain entry. */
function isLinkKey(key: Uint8Array): boolean {
  return key[0] === 0x20 && (key[7] === 0x55 || key[7] === 0x50);
}
