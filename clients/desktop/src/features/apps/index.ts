// Passes for programs that use `rockpool/room`. Their commands are forms of `rockpool pools`.

export const requests = async () => (await import('./requests.ts')).APPS;
