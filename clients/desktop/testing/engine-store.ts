import { openDeviceStore, ROW_KIND } from '../src/platform/adapters/store.ts';
import { openDataDirectory } from '../src/platform/data-directory.ts';

/** Opens the engine's rows in the data directory of an agent that is stopped. */
export async function openEngineStore(dataDirectory: string) {
  const store = await openDeviceStore(await openDataDirectory(dataDirectory), (error) => {
    throw error;
  });
  return { rows: store.rows(ROW_KIND.engine), close: () => store.close() };
}
