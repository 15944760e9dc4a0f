// Manages app passes for programs that use `rockpool/room`. The commands for passes are subcommands of `rockpool
// pools`.

export const requests = async () => (await import('./requests.ts')).APPS;
