import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { ChaosError } from './chaos-error.ts';
import { checkExperiment } from './experiment.ts';
import { faultField, faultKinds } from './fault.ts';
import { faultOfWords, faultText } from './fault-words.ts';

const read = (line: string) => faultOfWords(line.split(' '));

describe('a fault in words', () => {
  it('has the types of its fields', () => {
    expect(read('lose service=scheduler leader=true rate=30% times=2')).toEqual({
      kind: 'lose',
      service: 'scheduler',
      leader: true,
      rate: 0.3,
      times: 2,
    });
    expect(read('kill podLabels=app=web pod=7')).toEqual({ kind: 'kill', podLabels: 'app=web', pod: '7' });
  });

  it.each([
    ['cut', 'aim it with'],
    ['cut service=', 'service is empty'],
    ['kill podLabels=', 'podLabels is empty'],
    ['kill pod web', 'as in: kill pod=web'],
    ['kill pod/web', 'as in: kill pod=web'],
    ['cut scheduler', 'is no FIELD=VALUE'],
    ['cut service=a service=b', 'service is given twice'],
    ['cut __proto__=a', 'has no field "__proto__"'],
    ['cut service=a duration=30', 'must be a duration such as 30s'],
    ['cut service=a duration=-1s', 'duration must be from 1ms to 1h'],
    ['cut service=a duration=61m', 'duration must be from 1ms to 1h'],
    ['cut service=a every=1m', 'every needs times'],
    ['cut service=a every=1s times=2', 'every must not be shorter than duration'],
    ['cut service=a count=1 share=1', 'only one of count, share and chance'],
    ['cut service=a count=0.5', 'must be a whole number'],
    ['kill service=a duration=1s', 'kill takes no duration'],
    ['clock pod=a', 'pods take kill, crash-loop, cpu, memory, evict, partition'],
    ['conflict user=a verb=update,get', 'conflict strikes the verbs update, patch, not "get"'],
    ['api-error user=a verb=PUT', 'strikes the verbs get, list,'],
    ['stale-cache user=a verb=get', 'stale-cache takes no verb'],
    ['stale-cache user=a resource=po/status', 'stale-cache takes no subresource'],
    ['api-error user=a resource=/status', 'resource must be NAME[.GROUP][/SUBRESOURCE]'],
    ['api-error user=a resource=po/status subresource=log', 'the subresource is given twice'],
    ['partition service=a namespace=b', 'namespace needs pod or podLabels'],
    ['cut pod=a container=b', 'cut takes no container'],
    ['delay pod=a peer=app=b', 'takes no peer, direction or rate'],
    ['evict service=a', 'evict needs pod or podLabels'],
    ['kill podLabels=a==(', 'fault: '],
  ])('%s is refused: %s', (line, message) => {
    expect(() => read(line)).toThrow(message);
  });

  it('is refused with a ChaosError, or reads the same from its own text', async () => {
    const name = fc.constantFrom(...Object.keys(faultField.schema.properties as object));
    const value = fc.oneof(
      fc.constantFrom('1', '0.0000001', '5%', '2s', '-1m', 'true', 'in', 'a=b'),
      fc.stringMatching(/^\S{0,6}$/),
    );
    const words = fc.array(fc.tuple(name, value), { maxLength: 3 });
    const property = fc.property(fc.constantFrom(...Object.keys(faultKinds)), words, (kind, pairs) => {
      let fault: ReturnType<typeof read>;
      try {
        fault = faultOfWords([kind, 'node=a', ...pairs.map((pair) => pair.join('='))]);
      } catch (error) {
        return expect(error).toBeInstanceOf(ChaosError);
      }
      expect(read(faultText(fault))).toEqual(fault);
    });
    await fc.assert(property, { seed: 1, numRuns: 500 });
  });
});

describe('an experiment', () => {
  const spec = { question: '?', faults: [{ kind: 'cut', node: 'a' }], probes: [{ kind: 'nodes' }] };

  it.each([
    [{ probes: [] }, 'needs a fault and a probe'],
    [{ probes: [{ kind: 'budget', podLabels: 'a' }] }, 'spec.probes[0]: budget needs minAvailable'],
    [{ probes: [{ kind: 'url', url: 'file:///a' }] }, 'no http:// or https:// URL'],
    [{ faults: [null] }, 'spec.faults[0] must be an object, not null'],
    [{ setup: [{ kind: 'Pod' }] }, 'spec.setup[0] needs apiVersion, kind and metadata.name'],
    [{ schedule: 'daily' }, 'spec.schedule: '],
    [{ interval: '0s' }, 'spec.interval must be from 50ms'],
    [{ probe: [] }, 'spec has no field "probe"'],
  ])('with %j is refused', (changed, message) => {
    expect(() => checkExperiment({ metadata: { name: 'a' }, spec: { ...spec, ...changed } })).toThrow(message);
  });

  const long = '1s'.repeat(1_600_000);
  it.each([
    ['duration', { spec: { ...spec, interval: long } }, 'spec.interval must be a duration'],
    ['field name', { spec: { ...spec, [long]: 1 } }, 'spec has no field "1s1s'],
    ['manifest', { spec: { ...spec, setup: [{ long }] } }, 'spec must be at most 3145728 bytes'],
    ['kind', { kind: long }, 'kind must be Experiment'],
    ['name', { metadata: { name: long } }, 'metadata.name must be a text of up to 253'],
  ])('with a huge %s is refused in a short message', (_, changed, message) => {
    const check = () => checkExperiment({ metadata: { name: 'a' }, spec, ...changed });
    expect(check).toThrow(message);
    expect(check).toThrow(/^.{1,250}$/);
  });
});
