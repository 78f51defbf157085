# reference.py: Qdrant's filter semantics once more, slowly and plainly, as
# docs/sql/filters.md and Qdrant's documentation describe them; written without a look
# at the C++ evaluator, which filter_property.test.sh compares with it.
#
# Payloads and filters are JSON trees as Python reads them (int, float and bool are
# different types). A schema maps paths of text fields to the least token length,
# and paths of other typed fields to the type's name. Under the key 'nested' it has
# the path of the array whose typed fields are nested ones.

import datetime
import math
import operator
import re
import uuid

EARTH_RADIUS = 6371008.8


def steps_of(path):
    """A path as a list of keys (str), indexes (int) and None for []."""
    steps, rest = [], path
    while rest:
        part = re.match(r'\.?"([^"]*)"|\.?([\w-]+)|\[(\d*)\]', rest)
        quoted, bare, index = part.groups()
        if index is not None:
            steps.append(int(index) if index else None)
        else:
            steps.append(bare if quoted is None else quoted)
        rest = rest[part.end():]
    return steps


def values_at(steps, value):
    if not steps:
        return [value]
    step, rest = steps[0], steps[1:]
    if isinstance(step, str):
        return values_at(rest, value[step]) if isinstance(value, dict) and step in value else []
    if not isinstance(value, list):
        return []
    if step is None:
        return [found for element in value for found in values_at(rest, element)]
    return values_at(rest, value[step]) if step < len(value) else []


def items_at(steps, payload):
    """Values with the elements of a trailing array in its place."""
    items = []
    for value in values_at(steps, payload):
        items += value if isinstance(value, list) else [value]
    return items


def is_number(value):
    return isinstance(value, (int, float)) and not isinstance(value, bool)


def is_integer(value):
    return isinstance(value, int) and not isinstance(value, bool) and -2**63 <= value < 2**63


def equals(value, wanted):
    if isinstance(wanted, bool):
        return isinstance(value, bool) and value == wanted
    if isinstance(wanted, str):
        return isinstance(value, str) and value == wanted
    return is_integer(value) and value == wanted


def tokens_of(text, least):
    return [token for token in re.findall(r'[^\W_]+', text.lower()) if len(token) >= least]


def contains_run(tokens, wanted):
    return any(tokens[i:i + len(wanted)] == wanted for i in range(len(tokens) - len(wanted) + 1))


def found_in_document(kind, text, strings, least):
    tokens = [token for string in strings for token in tokens_of(string, least)]
    wanted = tokens_of(text, least)
    if not wanted:
        return False
    if kind == 'text':
        return all(token in tokens for token in wanted)
    if kind == 'text_any':
        return any(token in tokens for token in wanted)
    return contains_run(tokens, wanted)


def passes_text(kind, text, items, least, nested):
    strings = [item for item in items if isinstance(item, str)]
    if least is None or nested or kind == 'phrase':
        return any(found_in_document(kind, text, [string], least or 0) for string in strings)
    return found_in_document(kind, text, strings, least)


def passes_match(match, items, least, nested):
    (kind, wanted), = match.items()
    if kind == 'value':
        return any(equals(item, wanted) for item in items)
    if kind == 'any':
        return any(equals(item, one) for item in items for one in wanted)
    if kind == 'except':
        return any(item is not None and not any(equals(item, one) for one in wanted) for item in items)
    if kind == 'prefix':
        return any(isinstance(item, str) and item.startswith(wanted) for item in items)
    if kind == 'substring':
        return any(isinstance(item, str) and wanted in item for item in items)
    return passes_text(kind, wanted, items, least, nested)


def nanoseconds(text):
    """Of a datetime since 1970, or None."""
    form = re.fullmatch(r'(\d{4})-(\d\d?)-(\d\d?)(?:[T ](\d\d?):(\d\d?)(?::(\d\d?)(?:\.(\d+))?)?(?: *(Z|UTC|[+-]\d\d(?::?\d\d)?))?)?', text)
    if not form:
        return None
    year, month, day, hour, minute, second, fraction, offset = form.groups()
    try:
        time = datetime.datetime(int(year), int(month), int(day), int(hour or 0), int(minute or 0), int(second or 0))
    except ValueError:
        return None
    total = (time - datetime.datetime(1970, 1, 1)) // datetime.timedelta(microseconds=1)
    if offset and offset[0] in '+-':
        shift = (int(offset[1:3]) * 60 + int(offset[3:].lstrip(':') or 0)) * 60000000
        total += -shift if offset[0] == '+' else shift
    return total * 1000 + int((fraction or '').ljust(9, '0')[:9])


def within(value, bounds, convert):
    tests = {'gt': operator.gt, 'gte': operator.ge, 'lt': operator.lt, 'lte': operator.le}
    return all(bound is None or tests[key](value, convert(bound)) for key, bound in bounds.items())


def whole_numbers(items):
    return [int(item) for item in items if is_number(item) and item == int(item) and is_integer(int(item))]


def uuids_among(items):
    return [uuid.UUID(item).hex for item in items if isinstance(item, str) and re.fullmatch('[0-9a-fA-F-]{32,36}', item)]


def as_indexed(match, items, field_type):
    """The match and the items as an index of the type sees them, if it answers the match."""
    (kind, wanted), = match.items()
    listed = wanted if isinstance(wanted, list) else [wanted]
    if field_type == 'keyword' and all(isinstance(one, str) for one in listed):
        return match, [item for item in items if isinstance(item, str)]
    if field_type == 'integer' and listed and all(map(is_integer, listed)):
        return match, whole_numbers(items)
    if field_type == 'uuid' and kind in ('value', 'any', 'except') and len(uuids_among(listed)) == len(listed):
        return {'except' if kind == 'except' else 'any': uuids_among(listed)}, uuids_among(items)
    return match, items


def passes_range(bounds, items, field_type):
    if any(isinstance(bound, str) for bound in bounds.values()):
        unit = 1000 if field_type == 'datetime' else 1
        times = [nanoseconds(item) for item in items if isinstance(item, str)]
        return any(time is not None and within(time // unit, bounds, lambda bound: nanoseconds(bound) // unit) for time in times)
    if field_type == 'integer':
        return any(within(item, bounds, lambda bound: bound) for item in whole_numbers(items))
    numbers = [float(item) if field_type == 'float' else item for item in items if is_number(item)]
    return any(within(number, bounds, float if isinstance(number, float) else lambda bound: bound) for number in numbers)


def point_of(item):
    if not isinstance(item, dict) or not is_number(item.get('lon')) or not is_number(item.get('lat')):
        return None
    on_earth = -180 <= item['lon'] <= 180 and -90 <= item['lat'] <= 90
    return (float(item['lon']), float(item['lat'])) if on_earth else None


def distance(a, b):
    lon_a, lat_a, lon_b, lat_b = (math.radians(angle) for angle in a + b)
    half = math.sin((lat_b - lat_a) / 2)**2 + math.cos(lat_a) * math.cos(lat_b) * math.sin((lon_b - lon_a) / 2)**2
    return 2 * EARTH_RADIUS * math.asin(math.sqrt(half))


def in_box(box, point):
    left, top = point_of(box['top_left'])
    right, bottom = point_of(box['bottom_right'])
    lon, lat = point
    across = lon > left or lon < right if left > right else left < lon < right
    return across and bottom < lat < top


def in_ring(ring, point):
    """By the sum of crossings of a ray to the east; borders are not tested."""
    inside = False
    corners = [point_of(corner) for corner in ring['points']]
    for (lon_a, lat_a), (lon_b, lat_b) in zip(corners, corners[1:]):
        if (lat_a > point[1]) != (lat_b > point[1]):
            inside ^= point[0] < lon_a + (point[1] - lat_a) * (lon_b - lon_a) / (lat_b - lat_a)
    return inside


def passes_geo(kind, region, items):
    points = [point for point in map(point_of, items) if point]
    if kind == 'geo_bounding_box':
        return any(in_box(region, point) for point in points)
    if kind == 'geo_radius':
        return any(distance(point_of(region['center']), point) < region['radius'] for point in points)
    holes = region.get('interiors') or []
    return any(in_ring(region['exterior'], point) and not any(in_ring(hole, point) for hole in holes)
               for point in points)


def count_of(value):
    return 0 if value is None else len(value) if isinstance(value, list) else 1


def is_empty(value):
    return value is None or value == []


def is_null(value):
    return value is None or (isinstance(value, list) and None in value)


def type_at(steps, schema, nesting):
    return schema.get(tuple(nesting + steps)) if nesting in ([], schema.get('nested')) else None


def passes_field(condition, payload, schema, nesting):
    steps = steps_of(condition['key'])
    values = values_at(steps, payload)
    field_type = type_at(steps, schema, nesting)
    if condition.get('values_count') is not None:
        counts = [count_of(value) for value in values] or [0]
        return any(within(count, condition['values_count'], int) for count in counts)
    if condition.get('is_empty') is not None:
        if field_type is not None:
            return all(map(is_empty, values)) == condition['is_empty']
        return any(state == condition['is_empty'] for state in [is_empty(value) for value in values] or [True])
    if condition.get('is_null') is not None:
        if field_type is not None:
            return any(map(is_null, values)) == condition['is_null']
        return any(state == condition['is_null'] for state in [is_null(value) for value in values] or [False])
    items = items_at(steps, payload)
    least = schema.get(tuple(nesting + steps))
    least = None if isinstance(least, str) else least
    tests = {key: test for key, test in condition.items() if key != 'key' and test is not None}
    return any(passes_match(*as_indexed(test, items, field_type), least, field_type is None) if key == 'match' else
               passes_range(test, items, field_type) if key == 'range' else passes_geo(key, test, items)
               for key, test in tests.items())


def passes_nested(nested, payload, schema, nesting):
    steps = steps_of(nested['key'])
    if steps[-1] is not None:
        steps = steps + [None]
    return any(isinstance(value, dict) and passes(nested['filter'], value, schema, nesting + steps)
               for value in values_at(steps, payload))


def on_some_object(condition, schema):
    """The nested condition that a condition on a nested field stands for, or None."""
    name = next((name for name in ('is_empty', 'is_null') if isinstance(condition.get(name), dict)), None)
    path = (condition[name] if name else condition).get('key')
    if path is None or condition.get('values_count') is not None or tuple(steps_of(path)) not in schema:
        return None
    array, _, key = path.partition('[].')
    inner = {name: {'key': key}} if name else condition | {'key': key}
    return {'key': array, 'filter': {'must': inner}} if steps_of(array + '[]') == schema.get('nested') else None


def holds(condition, payload, schema, nesting):
    if not nesting and (nested := on_some_object(condition, schema)):
        return passes_nested(nested, payload, schema, nesting)
    if 'key' in condition:
        return passes_field(condition, payload, schema, nesting)
    if 'nested' in condition:
        return passes_nested(condition['nested'], payload, schema, nesting)
    if 'is_empty' in condition:
        return all(is_empty(value) for value in values_at(steps_of(condition['is_empty']['key']), payload))
    if 'is_null' in condition:
        return any(map(is_null, values_at(steps_of(condition['is_null']['key']), payload)))
    return passes(condition, payload, schema, nesting)


def conditions_of(clause):
    return [] if clause is None else clause if isinstance(clause, list) else [clause]


def passes(filter_, payload, schema, nesting=[]):
    verdicts = {name: [holds(condition, payload, schema, nesting) for condition in conditions_of(filter_.get(name))]
                for name in ('must', 'should', 'must_not')}
    least = filter_.get('min_should')
    enough = True
    if least is not None:
        enough = sum(holds(condition, payload, schema, nesting) for condition in least['conditions']) >= least['min_count']
    should = verdicts['should']
    return all(verdicts['must']) and (not should or any(should)) and not any(verdicts['must_not']) and enough
