// Runs the engine's test suites for its ports with the desktop's adapters, on a real disk and real sockets.

import { join } from 'node:path';
import { blobSuite, storeSuite, transportSuite } from '@rockpool/client-core/suites';
import t from 'tap';
import { fileBlobs } from '../src/platform/adapters/blobs.ts';
import { nativePeers } from '../src/platform/adapters/peer-connections.ts';
import { openDeviceStore, ROW_KIND } from '../src/platform/adapters/store.ts';
import { openDataDirectory } from '../src/platform/data-directory.ts';

const root = t.testdir();
let directories = 0;
const freshDirectory = () => openDataDirectory(join(root, String(directories++)));

t.test('the store in LevelDB', async (t) => {
  storeSuite(t, async () => {
    const directory = await freshDirectory();
    const open = () => openDeviceStore(directory, (error) => t.fail(error.message));
    let store = await open();
    return {
      store: store.rows(ROW_KIND.engine),
      async reopen() {
        await store.close();
        store = await open();
        return store.rows(ROW_KIND.engine);
      },
      close: () => store.close(),
    };
  });
});

t.test('the blobs as files', async (t) => {
  blobSuite(t, async () => {
    const directory = await freshDirectory();
    let blobs = fileBlobs(directory.blobs);
    return {
      blobs,
      async reopen() {
        await blobs.close();
        blobs = fileBlobs(directory.blobs);
        return blobs;
      },
      close: () => blobs.close(),
    };
  });
});

t.test('connections with libdatachannel', async (t) => {
  const peers = nativePeers();
  t.teardown(() => peers.close());
  transportSuite(t, { left: peers, right: peers });
});
