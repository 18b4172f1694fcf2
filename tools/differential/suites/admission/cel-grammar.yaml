# By sort: JSON values, which become literals or fields of the object, and expressions with a <sort> for each operand.
# Maps that may be iterated have one key, as upstream's order is random.
string:
  values: ['', a, web, 'a,b,,c', ' Web-1 ', 'example.org/web:1.2', größe, 日本🚀語, "a\tb", 'say "a"']
  forms:
    - <string> + <string>
    - <string>.charAt(<int>)
    - <string>.lowerAscii()
    - <string>.upperAscii()
    - <string>.trim()
    - <string>.replace(<string>, <string>)
    - <string>.replace(<string>, <string>, <int>)
    - <string>.substring(<int>)
    - <string>.substring(<int>, <int>)
    - <string>.find(<pattern>)
    - <strings>.join()
    - <strings>.join(<string>)
    - <strings>[<int>]
    - <strings>.max()
    - <map>[<string>]
    - <map>.a
    - <optional>.orValue(<string>)
    - <optional>.value()
    - '<bool> ? <string> : <string>'
    - strings.quote(<string>)
    - string(<any>)
    - string(<double>)
    - string(<time>)
    - string(<duration>)
    - string(bytes(<string>))
    - string(ip(<ip>))
    - string(cidr(<cidr>).(masked|ip)())
    - <format>.format([<any>])
    - <format>.format([<any>, <any>])
    - <format>.format(<ints>)
    - "'%(s|f|e|.2f|.0f|.3e)'.format([<double>])"
    - "'%(s|d|x|X|o|b)'.format([<int>])"
    - "'%s'.format([[<any>, <any>]])"
    - "'%s'.format([{'b': <any>, 'a': <any>}])"
    - url(<url>).get(Scheme|Host|Hostname|Port|EscapedPath)()
    - url(<url>).get(Hostname|EscapedPath|Query)()
int:
  values: [0, 1, 1, 2, 3, -1, 10, 255, 4000000000]
  forms:
    - <int> (+|-|*|/|%) <int>
    - 9223372036854775807 (+|*) <int>
    - -<int>
    - int(uint(<int>) (+|-|/) 2u)
    - int(<any>)
    - (int|uint|double|bool)(<numeral>)
    - size(<any>)
    - <string>.size()
    - <string>.(indexOf|lastIndexOf)(<string>)
    - <string>.(indexOf|lastIndexOf)(<string>, <int>)
    - <ints>.(indexOf|lastIndexOf)(<int>)
    - <ints>.(sum|min|max)()
    - <time>.get(FullYear|Month|Date|DayOfMonth|DayOfWeek|DayOfYear|Hours|Minutes|Seconds|Milliseconds)()
    - <time>.get(Date|Hours|Minutes)(<zone>)
    - <duration>.get(Hours|Minutes|Seconds|Milliseconds)()
    - <quantity>.(asInteger|isInteger|sign)()
    - sign(<quantity>)
    - <quantity>.(compareTo|isLessThan|isGreaterThan)(<quantity>)
    - semver(<version>).(major|minor|patch)()
    - semver(<version>, <bool>).compareTo(semver('1.2.3'))
    - cidr(<cidr>).prefixLength()
double:
  values: [0.5, 2.5, -1.25, 1500.75, 1234567.891, 0.00001]
  forms:
    - <double> (+|-|*|/) <double>
    - <double> (*|/) (0.0|2|1e21)
    - double(<int>)
    - '[<double>, <double>].(sum|min)()'
    - <quantity>.asApproximateFloat()
bool:
  values: [true, false]
  forms:
    - <bool> && <bool>
    - <bool> || <bool>
    - '!<bool>'
    - <any> (==|!=) <any>
    - <any> (==|!=) null
    - <int> (<|<=|>|>=|==) <int>
    - <int> (<|>=|==) <double>
    - <string> (<|>=|==) <string>
    - <time> (<|==) <time>
    - <duration> (>|==) <duration>
    - <quantity> (==|!=|<) <quantity>
    - <string> in <strings>
    - <string> in <map>
    - <int> in <ints>
    - has(<map>.a)
    - has(<map>.a.b)
    - type(<any>) == (string|int|list|map|null_type)
    - <string>.(contains|startsWith|endsWith)(<string>)
    - <string>.matches(<pattern>)
    - matches(<string>, <pattern>)
    - <ints>.(all|exists|exists_one|existsOne)(x, 6 / x > <int>)
    - <map>.(all|exists|existsOne)(k, v, v == <string>)
    - <strings>.all(x, <bool>)
    - <ints>.isSorted()
    - sets.(contains|equivalent|intersects)(<strings>, <strings>)
    - <optional>.hasValue()
    - isURL(<url>)
    - (isIP|ip.isCanonical)(<ip>)
    - isCIDR(<cidr>)
    - isQuantity(<amount>)
    - isSemver(<version>, <bool>)
    - ip(<ip>).(family|isLoopback|isUnspecified|isGlobalUnicast|isLinkLocalUnicast|isLinkLocalMulticast)()
    - cidr(<cidr>).containsIP(<ip>)
    - cidr(<cidr>).containsCIDR(<cidr>)
    - format.named(<string>).hasValue()
strings:
  values: [[], [a], [web, a, web], [b, größe, '']]
  forms:
    - '[<string>, <string>]'
    - '[?<optional>, <string>]'
    - <strings> + <strings>
    - <string>.split(<string>)
    - <string>.split(',', <int>)
    - <string>.findAll(<pattern>)
    - <string>.findAll(<pattern>, <int>)
    - <strings>.filter(x, x != <string>)
    - <map>.map(k, k + <string>)
    - format.(dns1123Label|dns1123Subdomain|dns1035Label|qualifiedName|dns1123LabelPrefix|labelValue|uuid|byte)().validate(<string>).orValue([])
    - format.(date|datetime)().validate(<date>).orValue([])
    - format.uri().validate(<url>).orValue([])
ints:
  values: [[], [1], [3, 0, 2], [1, 2, 2]]
  forms:
    - '[<int>, <int>]'
    - <ints>.map(x, x > 1, x * <int>)
    - <ints>.transformList(i, x, i + x)
map:
  values: [{}, {a: web}, {web: ''}]
  forms:
    - '{<string>: <string>}'
    - "{'a': <string>, 'a': <string>}"
    - "{?'a': <optional>}"
    - <map>.transformMap(k, v, v + <string>)
    - "<strings>.transformMapEntry(i, x, {'a': x})"
optional:
  forms:
    - <map>.?a
    - <map>.?a.b
    - <map>[?<string>]
    - <strings>[?<int>]
    - <strings>.(first|last)()
    - optional.(of|ofNonZeroValue)(<string>)
    - <map>.?a.or(<map>.?web)
    - <map>.?a.optMap(x, x + <string>)
time:
  forms: [timestamp(<date>), timestamp(<date>), timestamp(<int>), timestamp(<date>) (+|-) <duration>]
duration:
  forms: [duration(<span>), duration(<span>), duration(<span>) (+|-) duration(<span>), timestamp(<date>) - timestamp(<date>)]
quantity:
  forms: [quantity(<amount>), quantity(<amount>), quantity(<amount>).(add|sub)(<int>), quantity(<amount>).(add|sub)(quantity(<amount>))]
numeral:
  values: ['1', '-7', '+3', '1.5', 1e3, '0x10', ' 1', '', 'True', 'yes', 50%, '99999999999999999999', Inf]
pattern:
  values: ['^[a-z]+$', '\d+', 'a*', '(?i)WEB', '\p{L}', '.', '[[:alpha:]]+', '*.org', '(a', '[a', '^(?!a)', '(a)\1', 'a{2,1}']
format:
  values: ['%s', '%s', '%d', '%s and %s', '%s: %d', '%f', '%.1f%%', '%e', '%x', '%b', '%o', '%v', '%5d', '%.f', '%d%', '{}']
date:
  values: ['2020-02-29T23:30:00Z', '2020-02-29T23:30:00Z', '2020-06-01T01:02:03.450+02:00', '2020-12-31T20:00:00-05:30', '2020-01-01T00:00:00+00:00', '0001-01-01T00:00:00Z', '2020-01-01', '2020-01-01T10:00:00', '2020-02-30T00:00:00Z', '2020-01-01t10:00:00z']
span:
  values: [1h, 90m, 1h30m15.5s, 1500ms, -5s, '0', 1ns, 2000000h, 1d, '30']
zone:
  values: [UTC, Europe/Berlin, America/New_York, '+05:30', '-08:00', '02:00', CEST, '+2', '']
amount:
  values: ['1', '0', 500m, 1000m, '1.5', '2.0', 1Gi, 1.5Gi, 128Mi, 2k, 1e3, '-1', 10E, 1GB, 1K, '']
url:
  values: ['https://example.org', 'https://u:p@example.org:8443/a%2Fb?x=1&x=2&y#top', 'HTTP://[2001:db8::1]:80/a b/ü', '/a?b=c+d;e', 'mailto:a@example.org', example.org/a, 'example.org:80', '//example.org/a', 'https://example.org#top', 'https://{host}/a', 'https://example.org:http', 'https://example.org/100%', '://a', '']
ip:
  values: [192.0.2.1, 192.0.2.200, 127.0.0.1, 0.0.0.0, 224.0.0.1, '2001:db8::1', '2001:DB8:0::1', 'fe80::1', 'fe80::1%eth0', '::ffff:192.0.2.1', 192.0.2.01, 192.0.2.256, 192.0.2, 192.0.2.0/24, '192.0.2.1:80', '2001:db8:1', '1::2::3', localhost]
cidr:
  values: [192.0.2.0/24, 192.0.2.0/24, 192.0.2.130/25, 0.0.0.0/0, '2001:db8::/32', 192.0.2.1, 192.0.2.0/33, 192.0.2/24, 192.0.2.0/a]
version:
  values: [1.2.3, 1.10.0, 1.2.3-rc.1, 1.2.3+build, v1.2.3, '1.2', 01.2.3, 1.2.x, 1.2.3.4, 1.2-rc, 1.2.3-01, 1.2.3-a_b, latest, '']
