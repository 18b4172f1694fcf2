import { defineKind, field, type ObjectOf } from 'orrery/controller';

export const Website = defineKind({
  group: 'example.org',
  kind: 'Website',
  spec: {
    image: field.string().rule("!self.endsWith(':latest')", 'name a version'),
    replicas: field.integer({ minimum: 0 }).default(1),
  },
  status: { ready: field.integer() },
  columns: { Image: '.spec.image', Ready: '.status.ready' },
});
export type Website = ObjectOf<typeof Website>;
