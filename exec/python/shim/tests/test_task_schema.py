"""The schema with which an import converts the cells for a typed task."""

import json
import unittest

from tests.test_task_versions import imported


def schema_of(parameters, types=""):
    with imported("%s\n@valstorm.task\ndef f(%s): pass\n" % (types, parameters)) as shop:
        return json.loads(shop.f._definition.describe()["schema"])


class SchemaTest(unittest.TestCase):
    def test_parameters(self):
        self.assertEqual(schema_of("a: int, b: bool = None, c=1, *d: str, **e: float"), {
            "type": "object",
            "required": ["a"],
            "additionalProperties": {"type": "number"},
            "properties": {
                "a": {"type": "integer"},
                "b": {"anyOf": [{"type": "boolean"}, {"type": "null"}]},
                "c": {},
                "d": {"type": "array", "items": {"type": "string"}},
            },
        })

    def test_names_are_resolved(self):
        schema = schema_of("a: 'Annotated[Id, 1]'", "Id = NewType('Id', uuid.UUID)")
        self.assertEqual(schema["properties"]["a"], {"type": "string", "format": "uuid"})

    def test_a_record_may_contain_itself(self):
        schema = schema_of("a: Node", "class Node(TypedDict):\n    next: Optional['Node']")
        self.assertEqual(schema["properties"]["a"]["required"], ["next"])

    def test_a_long_schema_keeps_the_types_of_the_parameters(self):
        schema = schema_of("a: Code, b: int", "Code = enum.Enum('Code', {'c%d' % n: 'x%099d' % n for n in range(400)})")
        self.assertEqual(schema["properties"], {"a": {}, "b": {"type": "integer"}})
