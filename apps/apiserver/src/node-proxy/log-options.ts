import { badRequest, decodeTime, type FieldError, forbiddenField, invalid, invalidValue, releaseOf } from '@orrery/api';
import { integerParameter } from '../http/query-parameters.ts';
import type { ResourceContext } from '../registry/resource-context.ts';

/** Throws `BadRequest` for an option of `pods/log` that cannot be parsed, and `Invalid` for one out of range. */
export function checkLogOptions({ request: { query }, target, info }: ResourceContext): void {
  const integer = (name: string) => integerParameter(query, name, { bits: 64 });
  const sinceSeconds = integer('sinceSeconds');
  const sinceTime = query.get('sinceTime');
  const time = sinceTime ? decodeTime(sinceTime, false) : null;
  if (time !== null && typeof time === 'object') throw badRequest(time.error);
  const [tailLines = 0, limitBytes = 1] = [integer('tailLines'), integer('limitBytes')];
  const errors: FieldError[] = [];
  if (tailLines < 0) errors.push(invalidValue('tailLines', tailLines, 'must be greater than or equal to 0'));
  if (limitBytes < 1) errors.push(invalidValue('limitBytes', limitBytes, 'must be greater than 0'));
  if (sinceSeconds !== undefined && sinceTime !== null)
    errors.push(forbiddenField('[]', 'at most one of `sinceTime` or `sinceSeconds` may be specified'));
  else if ((sinceSeconds ?? 1) < 1) errors.push(invalidValue('sinceSeconds', sinceSeconds, 'must be greater than 0'));
  if (query.has('stream') && !releaseOf(info).has('PodLogsQuerySplitStreams'))
    errors.push(forbiddenField('stream', 'may not be specified'));
  if (errors.length > 0) throw invalid({ group: '', kind: 'PodLogOptions' }, target.name, errors);
}
