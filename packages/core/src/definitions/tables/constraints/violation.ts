import { RaftError } from '../../../errors.js';
import { keyOf, tableOf } from '../../keyed/row-ids.js';
import type { ConstraintViolation } from '../types.js';

export function violation(
  code: ConstraintViolation['code'],
  id: string,
  message: string,
  details?: Pick<ConstraintViolation, 'index' | 'path'>,
): RaftError {
  return Object.assign(new RaftError(code, message), { table: tableOf(id), key: keyOf(id) }, details);
}
