import { expect, it } from '@jest/globals';
import { type ApiObject, ResourceTable, ValidatingAdmissionPolicy } from '@orrery/api';
import { withExpressionErrors } from './expression-validation.ts';

const info = ResourceTable.builtIn().mustFind(ValidatingAdmissionPolicy);

it.each(["authorizer.path('/').check('get').reason()", 'variables.user.username', "'%d'.format(['a'])"])(
  'the message %s is rejected, unless the stored policy has it',
  (messageExpression) => {
    const variables = [{ name: 'user', expression: 'request.userInfo' }];
    const policy = {
      spec: { variables, validations: [{ expression: 'true', messageExpression }] },
    } as unknown as ApiObject;

    expect(withExpressionErrors([], info, policy)).toMatchObject([{ field: 'spec.validations[0].messageExpression' }]);
    expect(withExpressionErrors([], info, policy, policy)).toEqual([]);
  },
);
