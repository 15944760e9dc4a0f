// Controls a pool's backup. The command is `rockpool pools backup`, because `rockpool backup` is a command for nodes.

export const requests = async () => (await import('./requests.ts')).BACKUP;
