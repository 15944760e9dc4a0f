// Ends the memberships that came from an invite, on a date that the inviting agent stores.

export const requests = async () => (await import('./requests.ts')).PAID_ACCESS;
export const service = () => import('./service.ts');
