// Lets a device that cannot take part in shared folders, such as a browser, show which ones a pool has.

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The names of the folders that devices offer now; omitted if there is none, and on a device that can join them. */
    readonly sharedFolders?: readonly string[];
  }
}

export const sharedFolders = { name: 'shared-folders', actions: {} } as const;
