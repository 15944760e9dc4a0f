// Runs a Workload for workload-process.ts. Arguments: a first-admin link, and the address of each machine.
import { Workload } from './workload.ts';

const [link = '', ...addresses] = process.argv.slice(2);
const workload = new Workload(link, addresses);

process.on('disconnect', () => process.exit());
process.on('message', ([method, argument]: [keyof Workload, number]) => {
  workload[method](argument).then(
    (value) => process.send?.({ value }),
    (error: Error) => process.send?.({ error: error.message }),
  );
});
