import { describe, expect, it } from '@jest/globals';
import { type ApiObject, Pod, ResourceTable, type ResourceType, Secret } from '@orrery/api';
import { runTask } from '@orrery/runtime';
import { AdmissionChain, type AdmissionPlugin } from './admission.ts';
import type { AdmissionAttributes } from './admission-attributes.ts';

describe('the chain of admission plugins', () => {
  it('asks a plugin only about the resources that it looks at', async () => {
    const asked: string[] = [];
    const plugin = (name: string, about?: AdmissionPlugin['about']): AdmissionPlugin => ({
      name,
      ...(about && { about }),
      admit: ({ info }) => void asked.push(`${name} admits ${info.resource}`),
      validate: ({ info }) => void asked.push(`${name} validates ${info.resource}`),
    });
    const chain = new AdmissionChain([plugin('first', [Pod]), plugin('second')]);
    for (const type of [Pod, Secret] as ResourceType<ApiObject>[]) {
      const attributes = { info: ResourceTable.builtIn().mustFind(type), subresource: '' } as AdmissionAttributes;
      await runTask(chain.admit(attributes));
      await runTask(chain.validate(attributes));
    }
    expect(asked).toEqual([
      'first admits pods',
      'second admits pods',
      'first validates pods',
      'second validates pods',
      'second admits secrets',
      'second validates secrets',
    ]);
  });
});
