import { map, oneOf } from '@rockpool/protocol';
import { succeeded } from '../../base/result.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { PartOf } from '../../engine/feature.ts';
import type { poolList } from './api.ts';

const valueShape = map({ v: oneOf(1), place: oneOf('pinned', 'archived') });

/** [OWN-12] */
export function start(_: FeatureContext, { values }: SignIn): PartOf<typeof poolList> {
  return {
    pool: ({ id }) => ({
      actions: {
        setListPlace: async (place) => {
          await values.set('list', id, place === 'usual' ? undefined : { v: 1, place });
          return succeeded();
        },
      },
      view: () => {
        const value = values.get('list', id, valueShape);
        return value === undefined ? {} : { listPlace: value.place };
      },
    }),
  };
}
