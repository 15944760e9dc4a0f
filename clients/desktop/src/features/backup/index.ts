// The backup of a pool. Its command is `rockpool pools backup`, because `rockpool backup` is the nodes'.

export const requests = async () => (await import('./requests.ts')).BACKUP;
