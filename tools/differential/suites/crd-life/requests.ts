import { type ApiRequest, type ApiResponse, patchTypes } from '../../run/api-connection.ts';
import type { Dice } from '../../run/dice.ts';
import type { TestCrd } from '../custom-resources/test-crd.ts';
import { type CrdShape, fieldNames, versionNames } from './crd-shape.ts';

export const objectNames = ['x', 'y', 'z'];
const verbs = [
  'create',
  'apply',
  'apply',
  'apply',
  'patch',
  'patch',
  'status',
  'write back',
  'write back',
  'own',
  'delete',
] as const;

/** One request of a user or a controller, in a served version. */
export async function randomWrite(
  { crd, shape, dice }: { crd: TestCrd; shape: CrdShape; dice: Dice },
  check: (label: string, request: ApiRequest) => Promise<ApiResponse>,
  { verb = dice.pick(verbs), name = dice.pick(objectNames), query = '' } = {},
): Promise<unknown> {
  const version = dice.pick(shape.served);
  const known = Object.keys(shape.versions.get(version)?.fields ?? {});
  const spec = Object.fromEntries(
    dice.sample(dice.chance(0.9) ? known : fieldNames, 2).map((field) => [field, dice.integer(7)]),
  );
  const options = `?fieldManager=${dice.pick(['user', 'operator'])}${query}`;
  const apiVersion = `${crd.group}/${dice.pick(versionNames)}`;
  const path = crd.path(`/${name}`, version);
  const send = (method: string, body: unknown, rest: Partial<ApiRequest> = {}) =>
    check(`${verb} ${name} ${version}`, { method, path: path + options, body, ...rest });
  const merge = { contentType: patchTypes.merge };
  switch (verb) {
    case 'create':
      return send('POST', crd.object(name, { spec }, version), { path: crd.path(options, version) });
    case 'apply':
      return send('PATCH', crd.object(name, { spec }, version), {
        path: `${path}${options}&force=${dice.chance(0.7)}`,
        contentType: patchTypes.apply,
      });
    case 'patch':
      return send('PATCH', { spec }, merge);
    case 'status':
      return send('PATCH', { status: { seen: dice.integer(3) } }, { ...merge, path: `${path}/status${options}` });
    case 'own':
      return send(
        'PATCH',
        { metadata: { ownerReferences: [{ apiVersion, kind: 'Gadget', name: 'o', uid: 'o' }] } },
        merge,
      );
    case 'delete':
      return send('DELETE', undefined);
    default: {
      const { code, body } = await check(`get ${name} ${version}`, { path });
      return code === 200 && send('PUT', body);
    }
  }
}
