# Expressions by topic, and how they fail.
containers:
  - [any.missing, 'no such key: missing']
  - ['any.list[3]', 'index out of bounds: 3']
  - ['{"a": 1}["b"]', 'no such key: b']
  - ['any.a.b', 'no such key: b']
numbers:
  - ['1 / 0', division by zero]
  - ['1 % 0', modulus by zero]
  - ['9223372036854775807 + 1', integer overflow]
  - ['0u - 1u', unsigned integer overflow]
  - ['int("x")', "type conversion error from 'string' to 'int'"]
  - ['timestamp("2024-07-01T09:00:00Z").getHours("BST")', unknown time zone BST]
types:
  - ['any.a + "x"', no such overload]
  - ['any.a && true', no such overload]
  - ['any.list.all(x, x.y)', 'no such key: y']
libraries:
  - ['optional.none().value()', optional.none() dereference]
  - ['quantity("1KK")', "unable to parse quantity's suffix"]
  - ['[1].filter(x, x > 1).max()', max called on empty list]
  - ['"a".substring(2)', 'index out of range: 2']
  - ['ip("::ffff:1.2.3.4")', 'IPv4-mapped IPv6 address "::ffff:1.2.3.4" is not allowed']
  - ['authorizer.path(" ")', path must not be empty]
  - ['any.half.find("x")', 'no such overload']
  - ['any < 1', 'no such overload: _<_']
  - ['"%d".format(["x"])', 'error during formatting: decimal clause can only be used on integers, was given string']
lists:
  - ['[1].slice(0, 2)', 'cannot slice(0, 2), list is length 1']
  - ['[1].slice(1, 0)', 'cannot slice(1, 0), start index must be less than or equal to end index']
  - ['[[1]].flatten(-1)', level must be non-negative]
  - ['[dyn(1), dyn("a")].sort()', list elements must have the same type]
