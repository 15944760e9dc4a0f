// One module has all of these, because each `importFromPage` makes its own copy of the context.

export { Voting } from '../src/features/polls/poll-card.tsx';
export { Silence } from '../src/features/pools/members/member-dialog.tsx';
export { RetentionField } from '../src/features/pools/rules/kept-field.tsx';
export { RuleFields } from '../src/features/pools/rules/pool-rules.tsx';
export { ServicesContext } from '../src/platform/services.ts';
