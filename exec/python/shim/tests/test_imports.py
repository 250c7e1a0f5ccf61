import ast
import graphlib
import subprocess
import sys
import unittest
from pathlib import Path

SHIM = Path(__file__).parent.parent
FOLDERS = ["process", "fork", "checks", "reporting", "isolation", "reset", "code", "serial", "loop"]


def imports():
    """For each module of the shim, those of the shim that it imports: also within functions, and only for types."""
    files = {
        ".".join(path.relative_to(SHIM).with_suffix("").parts).removesuffix(".__init__"): path
        for package in ("valstorm", "belfry_shim") for path in (SHIM / package).rglob("*.py")
    }
    graph = {module: set() for module in files}
    for module, path in files.items():
        for node in ast.walk(ast.parse(path.read_bytes())):
            if isinstance(node, ast.Import):
                graph[module].update(alias.name for alias in node.names)
            elif isinstance(node, ast.ImportFrom):
                assert node.level == 0, "%s has a relative import: write the whole name" % module
                names = [node.module + "." + alias.name for alias in node.names]
                graph[module].update(name if name in files else node.module for name in names)
    return {module: used & files.keys() for module, used in graph.items()}


class Imports(unittest.TestCase):
    def test_no_files_import_each_other_in_a_circle(self):
        graphlib.TopologicalSorter(imports()).prepare()  # raises an error that names the circle

    def test_valstorm_needs_nothing_of_belfry_shim(self):
        for module, used in imports().items():
            if module.startswith("valstorm"):
                self.assertEqual([name for name in used if name.startswith("belfry_shim")], [], module)

    def test_each_folder_of_belfry_shim_imports_only_earlier_ones(self):
        for module, used in imports().items():
            if module.startswith("belfry_shim.") and module.count(".") > 1:
                allowed = FOLDERS[:FOLDERS.index(module.split(".")[1]) + 1]
                folders = {name.split(".")[1] for name in used if name.startswith("belfry_shim.")}
                self.assertEqual(folders.difference(allowed), set(), module)

    def test_a_worker_starts_without_client_and_testing(self):
        code = "import sys, belfry_shim.parent; print(*sys.modules)"
        loaded = subprocess.check_output([sys.executable, "-B", "-c", code], cwd=SHIM, text=True).split()
        self.assertIn("valstorm", loaded)
        self.assertEqual({"valstorm.client", "valstorm.testing"} & set(loaded), set())
