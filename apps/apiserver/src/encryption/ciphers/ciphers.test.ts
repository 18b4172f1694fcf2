import { createCipheriv, createHmac, hkdfSync } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import { SeededIds } from '@orrery/runtime';
import * as fc from 'fast-check';
import { ExtendedNonceGcm } from '../kms/extended-nonce-gcm.ts';
import { AesCbc } from './aes-cbc.ts';
import { AesGcm } from './aes-gcm.ts';
import { identity } from './identity.ts';
import { Secretbox } from './secretbox.ts';
import type { RandomBytes, ValueCipher } from './value-cipher.ts';

const random: RandomBytes = (length) => new SeededIds(1).bytes(length);
const hex = (text: string): Buffer => Buffer.from(text, 'hex');
const place = Buffer.from('/registry/secrets/default/a');
const elsewhere = Buffer.from('/registry/secrets/default/b');
const key = Buffer.alloc(32, 'k');
const otherKey = Buffer.alloc(32, 'o');

const ciphers: [name: string, cipherOf: (key: Uint8Array, random: RandomBytes) => ValueCipher][] = [
  ['AES-GCM', (secret, bytes) => new AesGcm(secret, bytes)],
  ['AES-CBC', (secret, bytes) => new AesCbc(secret, bytes)],
  ['secretbox', (secret, bytes) => new Secretbox(secret, bytes)],
  ['AES-GCM with a key for each value', (secret, bytes) => new ExtendedNonceGcm(secret, bytes)],
];

describe('what others have written', () => {
  const pandas = Buffer.from('pandas are the best');
  const bamboo = Buffer.from('bamboo');

  it("is read from AES-GCM as upstream's tests have recorded it", () => {
    const stored = hex(
      '9f27c8fcea8a58c467d8e437dbf2d85955f9b4bd912f4ef967d788a0cb07797dac0a3f0a0845605ca85ac8562b4ae1',
    );
    const cipher = new AesGcm(Buffer.from('snorlax_awesomes'), random);
    expect(cipher.decrypt(stored, bamboo)).toEqual(pandas);
  });

  it("is read from a KMS seed as upstream's tests have recorded it", () => {
    const seed = hex('5d40323a820ff95561675e3b95e81867c5fdd561d35a88a2d08b08aa9d4fcf5c');
    const stored = hex(
      '2442759e33945fbad709db577a0f037fd8a709fc76979b8942209debcecb9d57efe3d6ff6a1ef6ee9a5003b9833b3043cec1e47b35175b151107a8d2416b0e296bbf66b5d102fcefdf9a78f293d271',
    );
    expect(new ExtendedNonceGcm(seed, random).decrypt(stored, bamboo)).toEqual(pandas);
  });

  it("is read from secretbox with the values of NaCl's own tests", () => {
    const secret = hex('1b27556473e985d462cd51197a9a46c76009549eac6474f206c4ee0844f68389');
    const nonce = hex('69696ee955b62b73cd62bda875fc73d68219e0036b7a0b37');
    const message = hex(
      'be075fc53c81f2d5cf141316ebeb0c7b5228c52a4c62cbd44b66849b64244ffce5ecbaaf33bd751a1ac728d45e6c61296cdc3c01233561f41db66cce314adb310e3be8250c46f06dceea3a7fa1348057e2f6556ad6b1318a024a838f21af1fde048977eb48f59ffd4924ca1c60902e52f0a089bc76897040e082f937763848645e0705',
    );
    const sealed = hex(
      'f3ffc7703f9400e52a7dfb4b3d3305d98e993b9f48681273c29650ba32fc76ce48332ea7164d96a4476fb8c531a1186ac0dfc17c98dce87b4da7f011ec48c97271d2c20f9b928fe2270d6fb863d51738b48eeee314a7cc8ab932164548e526ae90224368517acfeabd6bb3732bc0e9da99832b61ca01b6de56244a9e88d5f9b37973f622a43d14a6599b1f654cb45a74e355a5',
    );
    const cipher = new Secretbox(secret, () => nonce);
    expect(cipher.decrypt(Buffer.concat([nonce, sealed]))).toEqual(new Uint8Array(message));
    expect(cipher.encrypt(message)).toEqual(Buffer.concat([nonce, sealed]));
  });

  it('is read from AES-CBC as its layout is documented', () => {
    const vector = Buffer.alloc(16, 7);
    // Eleven bytes and five of padding, each of which says so.
    const padded = Buffer.concat([Buffer.from('{"a":"b"} \n'), Buffer.alloc(5, 5)]);
    const cipher = createCipheriv('aes-256-cbc', key, vector).setAutoPadding(false);
    const stored = Buffer.concat([vector, cipher.update(padded), cipher.final()]);
    expect(new AesCbc(key, random).decrypt(stored).toString()).toBe('{"a":"b"} \n');
    expect(new AesCbc(key, () => vector).encrypt(Buffer.from('{"a":"b"} \n'))).toEqual(stored);
  });
});

describe.each(ciphers)('%s', (name, cipherOf) => {
  const cipher = cipherOf(key, random);

  it('reads what it has written, whatever it is', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), fc.uint8Array(), (data, context) => {
        const stored = cipher.encrypt(data, context);
        expect(Buffer.from(cipher.decrypt(stored, context))).toEqual(Buffer.from(data));
      }),
      { seed: 1, numRuns: 50 },
    );
  });

  it('refuses what is cut off, at any place', () => {
    const stored = cipher.encrypt(Buffer.from('{}'), place);
    for (let length = 0; length < stored.length; length += 1) {
      expect(() => cipher.decrypt(stored.subarray(0, length), place)).toThrow(
        expect.objectContaining({ name: 'ValueTransformError' }),
      );
    }
  });

  it('does not read with another key', () => {
    const stored = cipher.encrypt(Buffer.from('{"kind":"Secret"}'), place);
    expect(() => cipherOf(otherKey, random).decrypt(stored, place)).toThrow(
      expect.objectContaining({ name: 'ValueTransformError' }),
    );
  });

  it('ties the value to its place where upstream does', () => {
    const stored = cipher.encrypt(Buffer.from('{}'), place);
    const move = (): Uint8Array => cipher.decrypt(stored, elsewhere);
    if (name.startsWith('AES-GCM')) expect(move).toThrow('cipher: message authentication failed');
    else expect(Buffer.from(move()).toString()).toBe('{}');
  });
});

it('the key for each value is what HKDF-Expand makes of an extracted seed', () => {
  const [info, nonce] = [Buffer.alloc(32, 3), Buffer.alloc(12, 4)];
  const seed = createHmac('sha256', 'salt').update('material').digest();
  const derived = Buffer.from(hkdfSync('sha256', 'material', 'salt', info, 32));
  const bytes = [info, nonce];
  const stored = new ExtendedNonceGcm(seed, () => bytes.shift() ?? nonce).encrypt(Buffer.from('{}'), place);
  expect(stored).toEqual(Buffer.concat([info, new AesGcm(derived, () => nonce).encrypt(Buffer.from('{}'), place)]));
});

describe('plain text', () => {
  it('stays as it is, and is not taken for what is encrypted', () => {
    const value = Buffer.from('{"kind":"Secret"}');
    expect(identity.encrypt(value, place)).toBe(value);
    expect(identity.decrypt(value, place)).toBe(value);
    expect(() => identity.decrypt(Buffer.from('k8s:enc:aescbc:v1:a:'), place)).toThrow(
      'identity transformer tried to read encrypted data',
    );
  });
});
