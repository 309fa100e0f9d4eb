import { InvalidArgumentError } from '@raft/core';
import type { StartAutopilot } from './api.js';

export const startAutopilot: StartAutopilot = () => {
  throw new InvalidArgumentError('automatic membership is not available yet');
};
