/** Runs the cases on Nest's own NATS transport. The argument is the JSON of its options. */
import { writeFileSync } from 'node:fs';
import { NestFactory } from '@nestjs/core';
import { ClientProxyFactory, type NatsOptions, Transport } from '@nestjs/microservices';
import { runCases } from './cases.fixture.ts';
import { BankModule, ShopModule } from './modules.fixture.ts';

const nats: NatsOptions = { transport: Transport.NATS, options: JSON.parse(process.argv[2] ?? '') };
for (const module of [ShopModule, BankModule]) await (await NestFactory.createMicroservice(module, nats)).listen();
writeFileSync('results.json', await runCases(ClientProxyFactory.create(nats)));
process.exit();
