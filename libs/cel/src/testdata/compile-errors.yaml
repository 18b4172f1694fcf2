# Expressions by topic, and what is wrong with them.
names:
  - [nobody, "ERROR: <input>:1:1: undeclared reference to 'nobody' (in container '')\n | nobody\n | ^"]
  - [point.z, "ERROR: <input>:1:6: undefined field 'z'\n | point.z\n | .....^"]
  - ['s.nothing()', "ERROR: <input>:1:10: undeclared reference to 'nothing' (in container '')\n | s.nothing()\n | .........^"]
  - ['n.x', "ERROR: <input>:1:2: type 'int' does not support field selection\n | n.x\n | .^"]
  - [namespace, "ERROR: <input>:1:1: reserved identifier: namespace\n | namespace\n | ^"]
  - ['Unknown{a: 1}', "ERROR: <input>:1:8: undeclared reference to 'Unknown' (in container '')\n | Unknown{a: 1}\n | .......^"]
types:
  - ['n + s', "ERROR: <input>:1:3: found no matching overload for '_+_' applied to '(int, string)'\n | n + s\n | ..^"]
  - ['s.contains(n)', "ERROR: <input>:1:11: found no matching overload for 'contains' applied to 'string.(int)'\n | s.contains(n)\n | ..........^"]
  - ['[1, "a"]', "ERROR: <input>:1:5: expected type 'int' but found 'string'\n | [1, \"a\"]\n | ....^"]
  - ['n.all(x, true)', "ERROR: <input>:1:1: expression of type 'int' cannot be range of a comprehension (must be list, map, or dynamic)\n | n.all(x, true)\n | ^"]
  - ["n +\n  s", "ERROR: <input>:1:3: found no matching overload for '_+_' applied to '(int, string)'\n | n +\n | ..^"]
  - ["1 == 1 &&\n  s", "ERROR: <input>:2:3: expected type 'bool' but found 'string'\n |   s\n | ..^"]
  - ['x + y', "ERROR: <input>:1:1: undeclared reference to 'x' (in container '')\n | x + y\n | ^\nERROR: <input>:1:5: undeclared reference to 'y' (in container '')\n | x + y\n | ....^"]
constants:
  - ['duration("x")', "ERROR: <input>:1:10: invalid duration argument\n | duration(\"x\")\n | .........^"]
  - ['timestamp("x")', "ERROR: <input>:1:11: invalid timestamp argument\n | timestamp(\"x\")\n | ..........^"]
  - ['s.matches("(")', "ERROR: <input>:1:11: invalid matches argument\n | s.matches(\"(\")\n | ..........^"]
syntax:
  - ['has(s)', "ERROR: <input>:1:5: invalid argument to has() macro\n | has(s)\n | ....^"]
  - ['names.all(1, true)', "ERROR: <input>:1:11: argument must be a simple name\n | names.all(1, true)\n | ..........^"]
  - ['n == 1)', "ERROR: <input>:1:7: Syntax error: extraneous input ')' expecting <EOF>\n | n == 1)\n | ......^"]
  - ['n # 1', "ERROR: <input>:1:3: Syntax error: token recognition error at: '#'\n | n # 1\n | ..^"]
