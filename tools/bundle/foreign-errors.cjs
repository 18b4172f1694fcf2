'use strict';
const { isNativeError } = require('node:util/types');

const builtInErrors = [
  'Error',
  'AggregateError',
  'EvalError',
  'RangeError',
  'ReferenceError',
  'SyntaxError',
  'TypeError',
  'URIError',
];

/**
 * Jest gives test files built-in errors of their own, so that `instanceof Error` is false for those from outside. With this it holds for both.
 * `side` is the global object of the side that asks.
 */
exports.acceptForeignErrors = (side) => {
  const isInstance = Function.prototype[Symbol.hasInstance];
  for (const name of builtInErrors) {
    const BuiltIn = side[name];
    Object.defineProperty(BuiltIn, Symbol.hasInstance, {
      configurable: true,
      value(value) {
        return isInstance.call(this, value) || (this === BuiltIn && isNativeError(value) && descendsFrom(value, name));
      },
    });
  }
};

function descendsFrom(error, name) {
  for (let prototype = Object.getPrototypeOf(error); prototype !== null; prototype = Object.getPrototypeOf(prototype)) {
    if (prototype.constructor?.name === name) return true;
  }
  return false;
}
