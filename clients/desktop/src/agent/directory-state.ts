// Checks whether a data directory has an account or is in use, without starting its agent.

import { loadAccount } from '@rockpool/client-core';
import { isStoreLocked, openDeviceStore, ROW_KIND } from '../platform/adapters/store.ts';
import { AgentError } from '../platform/agent-errors.ts';
import { openDataDirectory } from '../platform/data-directory.ts';

/** Also returns true while an agent uses the directory, because the store cannot be read then. */
export async function hasAccount(dataDirectory: string): Promise<boolean> {
  try {
    const store = await openDeviceStore(await openDataDirectory(dataDirectory), () => {});
    try {
      return (await loadAccount(store.rows(ROW_KIND.engine))) !== undefined;
    } finally {
      await store.close();
    }
  } catch (error) {
    if (error instanceof AgentError && error.code === 'AGENT_RUNNING') return true;
    throw error;
  }
}

/** Checks the store's lock, because an agent still writes to its store for a while after it has closed its control socket. */
export async function isInUse(dataDirectory: string): Promise<boolean> {
  return isStoreLocked(await openDataDirectory(dataDirectory));
}
