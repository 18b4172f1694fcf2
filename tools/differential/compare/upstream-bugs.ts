import { valueAt } from '../run/json-path.ts';
import type { Comparison } from './comparison.ts';

/** A bug of kube-apiserver that Orrery does not copy. docs/conformance.md lists each by its name. */
interface UpstreamBug {
  readonly name: string;
  /** As narrow as the bug: a difference that it matches is not reported. */
  explains(comparison: Comparison): boolean;
}

export const upstreamBugs: readonly UpstreamBug[] = [
  {
    // It takes any failure to read the object for its absence. Orrery responds as it does without dryRun.
    name: 'a dry-run creation overlooks an existing object that cannot be converted',
    explains: ({ name, request, upstream, ours }) =>
      name.startsWith('crd-life/') &&
      /^POST .*dryRun/.test(request) &&
      (upstream?.code === 201 || /^conversion webhook/.test(upstream?.message ?? '')) &&
      ours?.code === 409,
  },
  {
    // Strings are compared as encoded, and Go escapes these characters. Orrery compares their values.
    name: "a JSON patch's test fails for an equal string with <, > or &",
    explains: ({ request, upstream, ours }) =>
      /^the server rejected our request/.test(upstream?.message ?? '') &&
      ours?.code !== 500 &&
      /"op":"test"(?:(?!"op").)*[<>&]/.test(request),
  },
  {
    // A nil pointer: in a path through a null that the patch has set, or in a `test` without a value. Orrery responds with 422.
    name: 'panic on a JSON patch operation without a value',
    explains: ({ request, upstream, ours }) =>
      upstream?.code === 0 &&
      ours?.code === 422 &&
      /json-patch\+json .*("value":null\},|"test","path":"[^"]*"\})/.test(request),
  },
  {
    // The review falls through to anonymous authentication, and so reports any such token as authenticated.
    name: 'a reviewed token that begins with a space is anonymous',
    explains: ({ request, upstream }) =>
      request.includes('"token":" ') && JSON.stringify(upstream ?? '').includes('"username":"system:anonymous"'),
  },
  {
    // Go cannot compare maps, as in `$setElementOrder` for a list without a merge key. Orrery responds with 400.
    name: 'panic on matching list items by an object',
    explains: ({ upstream, ours }) =>
      upstream?.code === 0 && /^list items can be matched only/.test(ours?.message ?? ''),
  },
  {
    // There is no suffix above E, so `1000E` is written as `1`. Upstream writes `1e21` since 1.38, and Orrery always.
    name: 'a quantity of 1000E loses its exponent',
    explains: ({ upstream, ours }) => JSON.stringify(ours)?.replaceAll('1e21', '1') === JSON.stringify(upstream),
  },
  {
    // Validation dereferences a nil pointer, and the connection is closed. Orrery responds with 422.
    name: 'panic on a success policy without completions',
    explains: ({ upstream, ours }) =>
      upstream?.code === 0 && /completions: Required value: when completion mode is Indexed/.test(ours?.message ?? ''),
  },
  {
    // The connection is closed. Orrery responds with 415.
    name: 'panic on a custom resource sent as protobuf',
    explains: ({ request, upstream, ours }) =>
      upstream?.code === 0 && ours?.code === 415 && request.includes('kubernetes.protobuf'),
  },
  {
    // cel-go's check of literals expects an optional type after `?`, and the connection is closed. Orrery compiles the expression.
    name: 'panic on an optional element of type dyn in a CEL literal',
    explains: ({ upstream, request }) => upstream?.code === 0 && /admissionpolicies.*[[{]\?/s.test(request),
  },
  {
    // The JSON patch library dereferences the missing value, and the connection is closed. Orrery compares with null.
    name: "panic on a mutation's test without a value",
    explains: ({ upstream, name }) => upstream?.code === 0 && /^admission\/.*op\W+test\W+path[^,]*\}/.test(name),
  },
  {
    // Validation looks for the fields in a schema that it could not build, and the connection is closed. Orrery responds with 422.
    name: 'panic on selectable fields of a CRD with an unsupported keyword',
    explains: ({ request, upstream, ours }) =>
      upstream?.code === 0 &&
      request.includes('/customresourcedefinitions') &&
      /openAPIV3Schema.*(is not supported|must be true or undefined|and not an array|"Schema":"[^"])/.test(
        ours?.message ?? '',
      ),
  },
  {
    // The Scale goes to the converter of custom resources. Orrery responds as for a Deployment.
    name: "500 on applying a custom resource's scale",
    explains: ({ upstream }) =>
      /request to convert CR to an invalid group.version: autoscaling.v1$/.test(upstream?.message ?? ''),
  },
  {
    // Both respond with 400, but upstream fails to build the message.
    name: 'a malformed scale of a custom resource is reported as an unregistered kind',
    explains: ({ upstream, ours }) =>
      ours?.code === 400 && /^no kind is registered for the type v1.Scale/.test(upstream?.message ?? ''),
  },
  {
    // The recovered panic fails the rule. Orrery compares the sets.
    name: 'CEL panics on comparing sets of objects',
    explains: ({ upstream }) => /runtime error: hash of unhashable type/.test(upstream?.message ?? ''),
  },
  {
    // When the request's policy removes the last finalizer. Orrery responds as it does without dryRun.
    name: 'a dry-run deletion returns an empty object',
    explains: ({ request, upstream, ours }) =>
      /^DELETE .*dryRun/.test(request) &&
      upstream?.code === 200 &&
      ours?.code === 200 &&
      valueAt(upstream.object, 'kind') !== 'Status' &&
      Object.keys(valueAt(upstream.object, 'metadata') ?? {}).length === 0,
  },
  {
    // Upstream can no longer read the object, or list its kind. Orrery drops the metadata.
    name: '500 on reading a stored embedded resource whose metadata is no object',
    explains: ({ name, upstream, ours }) =>
      name === 'custom-resources/stored metadata: get' && upstream?.code === 500 && ours?.code === 200,
  },
];
