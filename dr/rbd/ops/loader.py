"""The entry point, which makes the other modules importable as the package ops and then starts the server.

The modules aren't installed in the container, and its file system can be read-only, so they are imported from memory.
The bootstrap command in script.go reads them from the first line of the standard input into the variable PROGRAM, and
then runs this file as __main__. All modules have to work with Python 3.9.
"""
import importlib.machinery
import sys

# PROGRAM is already defined here, but Pyflakes can't know that.
from __main__ import PROGRAM


class Importer:
    """Finds and loads the package ops and its modules for Python's import statement."""

    def find_spec(self, name, path, target=None):
        if name == "ops" or name in PROGRAM["modules"]:
            return importlib.machinery.ModuleSpec(name, self, is_package=name == "ops")
        return None

    def create_module(self, spec):
        """Returns None, so that Python creates an ordinary module."""
        return None

    def exec_module(self, module):
        # The package itself doesn't have any code. The file name is only used in tracebacks.
        source = PROGRAM["modules"].get(module.__name__, "")
        exec(compile(source, module.__name__.replace(".", "/") + ".py", "exec"), vars(module))


sys.meta_path.insert(0, Importer())
importlib.import_module("ops.server").main()
