// The option that `rockpool agent` and `rockpool service install agent` share.

const variable = 'ROCKPOOL_AGENT_RECEIVE_DIR';

export const RECEIVE_INTO = {
  variable,
  option: {
    value: 'DIR',
    help: `save the files that your other devices send to My devices in this directory, each once (default: ${variable})`,
  },
} as const;
