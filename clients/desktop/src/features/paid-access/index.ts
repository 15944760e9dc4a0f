// Ends the memberships that an invite has begun, at a date that the inviting agent keeps.

export const requests = async () => (await import('./requests.ts')).PAID_ACCESS;
export const service = () => import('./service.ts');
