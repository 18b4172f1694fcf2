import type { Script, Suite } from '../../run/suite.ts';

const dryRun: Script = {
  name: 'dry run',
  async run(session) {
    const path = `/api/v1/namespaces/${session.namespace}/configmaps`;
    for (const value of ['All', '', 'all'])
      await session.check(`dryRun=${value}`, {
        method: 'POST',
        path: `${path}?dryRun=${value}`,
        body: { metadata: { name: 'a' }, data: { a: 'b' } },
      });
    await session.check('user', {
      method: 'POST',
      path: '/apis/authentication.k8s.io/v1/selfsubjectreviews',
      body: {},
    });
  },
};

export const options: Suite = { name: 'options', scripts: () => [dryRun] };
