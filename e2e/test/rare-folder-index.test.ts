// Opens the stored maps of a shared folder as each release since version 2 of the index has written them.
import { MemoryStore } from '@rockpool/client-core';
import t from 'tap';
import { Generation } from '../../clients/desktop/src/features/shared-folders/generation.ts';
import { Ledger } from '../../clients/desktop/src/features/shared-folders/ledger.ts';
import { Rows } from '../../clients/desktop/src/features/shared-folders/rows.ts';
import { Tree } from '../../clients/desktop/src/features/shared-folders/tree.ts';
import { INDEXED_FILES, rareSamples } from '../kit/released/rare-forms.ts';

for (const [commit, { later }] of rareSamples()) {
  const stored = Object.entries(later?.backedUp?.rows ?? {});
  if (!stored.some(([key]) => key.startsWith('shared-folder/indexed/'))) continue;
  t.test(`${commit}: the index of a shared folder stays`, async (t) => {
    const store = new MemoryStore();
    await store.write(stored.map(([key, row]) => [key, new Uint8Array(Buffer.from(row, 'hex'))]));
    const rows = new Rows(store, 'indexed');
    await rows.requireKnownVersion();
    const generation = await Generation.load(new Tree(t.testdir(), 1), rows, 1);
    const ledger = await Ledger.load(rows, generation, 0);
    const [id = ''] = ledger.batches.ids();
    t.same(
      Array.from(ledger.index.paths(), (path) => ledger.index.versions(path)),
      INDEXED_FILES.map((file) => [{ ...file, batch: id }]),
    );
    t.same([ledger.batches.get(id), ledger.index.usesOf(id)], [Uint8Array.of(1), 3]);
    t.equal(ledger.index.target('in')?.kind, 'folder');
    t.same([...ledger.pathsOf('07'.repeat(32))], ['in/one', 'two']);
    t.has(ledger.held('two'), { kind: 'file', size: 1, stamp: 'stamp', since: 2 });
    t.same([...ledger.gitignores(), ...ledger.lackedPaths()], ['in/.gitignore', 'in/.gitignore']);
    t.same([ledger.index.size, ledger.counts.files, ledger.lacked.files], [3, 2, 1]);
  });
}
