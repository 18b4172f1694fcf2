import type { ProjectNames } from './project-names.ts';

export const eventDependencies = {
  '@bufbuild/protobuf': '2.17.0',
  '@nestjs/microservices': '12.9.0',
};
export const eventDevDependencies = { '@bufbuild/buf': '1.76.0', 'ts-proto': '2.23.11' };

const nestImports = `import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';`;

/** What `--events` adds to a project, or replaces in it, by path. */
export function eventSources({ kind, name, operator }: ProjectNames): Record<string, string> {
  return {
    'buf.gen.yaml': `version: v2
inputs:
  - directory: proto
plugins:
  - local: protoc-gen-ts_proto
    out: src/generated
    opt: [importSuffix=.js]
`,
    'proto/changes.proto': `syntax = "proto3";
package example;

message Change {
  string uid = 1;
  string name = 2;
  int64 generation = 3;
}

message CountRequest {
  string uid = 1;
}

message CountResponse {
  int32 changes = 1;
}
`,
    'src/messages.ts': `import { defineMessages } from 'orrery/nest';
import { Change, CountRequest, CountResponse } from './generated/changes.ts';

export const ${kind}Messages = defineMessages({
  name: '${name}',
  events: { changed: Change, deleted: Change },
  requests: { count: [CountRequest, CountResponse] },
});
`,
    'src/service.ts': `import { Inject } from '@nestjs/common';
${nestImports}
import { defineOperator, Reconciler, Webhook } from 'orrery/controller';
import { CLIENT, type MessageClient, operatorService } from 'orrery/nest';
import { ${kind} as Kind } from './kind.ts';
import { ${kind}Messages } from './messages.ts';
import { ${kind}Reconciler } from './reconciler.ts';
import { ${kind}Settings } from './settings.ts';

const changeOf = ({ metadata: { uid, name, generation = 0 } }: Kind) => ({ uid, name, generation });

@Reconciler({ name: 'announcer', for: Kind })
class Announcer {
  constructor(@Inject(CLIENT) private readonly client: MessageClient<typeof ${kind}Messages>) {}

  async sync(object: Kind) {
    await this.client.emitAsync('${name}.changed', changeOf(object));
  }

  // A finalizer keeps the object until the event is stored.
  async finalize(object: Kind) {
    await this.client.emitAsync('${name}.deleted', changeOf(object));
  }
}

@Webhook({ for: Kind })
class ReplicaLimit {
  validate({ spec }: Kind) {
    if (spec.replicas > 10) throw new Error('at most 10 replicas are allowed');
  }
}

export default operatorService(
  defineOperator({ name: '${operator}', reconcilers: [${kind}Reconciler, Announcer], webhooks: [ReplicaLimit] }),
  { nest: { core, microservices }, providers: [${kind}Settings], emits: [${kind}Messages] },
);
`,
    'src/ledger.ts': `import { Controller, Inject, Module } from '@nestjs/common';
${nestImports}
import { EventPattern, MessagePattern } from '@nestjs/microservices';
import { defineOperator } from 'orrery/controller';
import { HOST, type Host, operatorService } from 'orrery/nest';
import { Change, type CountRequest, type CountResponse } from './generated/changes.ts';
import { ${kind}Messages } from './messages.ts';

@Controller()
class LedgerController {
  constructor(@Inject(HOST) private readonly host: Host) {}

  // An event may come twice, and then writes the same file again.
  @EventPattern(['${name}.changed', '${name}.deleted'])
  async record(change: Change) {
    await this.host.disk.writeFile(\`\${change.uid}/\${change.generation}\`, Change.encode(change).finish());
    this.host.logger.info(\`recorded generation \${change.generation} of \${change.name}\`);
  }

  @MessagePattern('${name}.count')
  async count({ uid }: CountRequest): Promise<CountResponse> {
    const files = await this.host.disk.list(uid);
    return { changes: files.filter((file) => /^\\d+$/.test(file)).length };
  }
}

@Module({ controllers: [LedgerController] })
class LedgerModule {}

export default operatorService(defineOperator({ name: '${name}-ledger' }), {
  nest: { core, microservices },
  imports: [LedgerModule],
  consumes: [${kind}Messages],
  answers: [${kind}Messages],
});
`,
  };
}

export const eventsReadme = `
## Events

\`src/service.ts\` also has a webhook and a finalizer, and emits the events of \`proto/changes.proto\`, which \`src/ledger.ts\` consumes.

    npm run build
    npx --no-install orrery up --service dist/service.js --service dist/ledger.js
    npx --no-install orrery events events --follow

These commands write the manifests and images of a cluster with both services:

    npx --no-install orrery deployment write inner --service dist/service.js --service dist/ledger.js
    npx --no-install orrery deployment images inner
`;
