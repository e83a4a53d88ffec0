"""Stands in for Conan, as far as our recipe needs it: conan.py CONANFILE WORK makes WORK/package."""
import importlib.util
import shutil
import subprocess
import sys
import types
from pathlib import Path


def module(name, **members):
    sys.modules[name] = types.ModuleType(name)
    vars(sys.modules[name]).update(members)


class CMake:
    def __init__(self, recipe):
        self.recipe = recipe

    def configure(self):
        words = {True: "ON", False: "OFF"}
        options = [f"-D{name}={words.get(value, value)}" for name, value in self.recipe.cache_variables.items()]
        subprocess.run(["cmake", "-G", "Ninja", "-S", self.recipe.source_folder, "-B", self.recipe.build_folder,
                        "-DCMAKE_BUILD_TYPE=Release", *options], check=True)

    def build(self):
        subprocess.run(["cmake", "--build", self.recipe.build_folder], check=True)

    def install(self):
        subprocess.run(["cmake", "--install", self.recipe.build_folder, "--prefix", self.recipe.package_folder], check=True)


class CMakeToolchain:
    def __init__(self, recipe):
        self.cache_variables = recipe.cache_variables = {}

    def generate(self):
        pass


def copy(recipe, pattern, source, target):
    Path(target).mkdir(parents=True, exist_ok=True)
    for file in Path(source).glob(pattern):
        shutil.copy(file, target)


module("conan", ConanFile=object)
module("conan.tools")
module("conan.tools.build", check_min_cppstd=lambda recipe, standard: None)
module("conan.tools.cmake", CMake=CMake, CMakeDeps=CMakeToolchain, CMakeToolchain=CMakeToolchain, cmake_layout=lambda recipe: None)
module("conan.tools.files", copy=copy)

conanfile, work = Path(sys.argv[1]), Path(sys.argv[2])
spec = importlib.util.spec_from_file_location("conanfile", conanfile)
recipe_module = importlib.util.module_from_spec(spec)
spec.loader.exec_module(recipe_module)
recipe = recipe_module.Bruit()
recipe.source_folder, recipe.build_folder, recipe.package_folder = str(work / "source"), str(work / "build"), str(work / "package")
recipe.options = types.SimpleNamespace(**dict.fromkeys(recipe.options, True))  # all that it can build
# The system's libraries stand in for those that the recipe requires.
recipe.dependencies = {}
system_library = types.SimpleNamespace(cpp_info=types.SimpleNamespace(includedir="/usr/include"))
recipe.requires = lambda reference, **_: recipe.dependencies.update({reference.partition("/")[0]: system_library})
recipe.cpp_info = types.SimpleNamespace(set_property=lambda *_: None)
# Only what the recipe takes along is there to be built.
(work / "source").mkdir(parents=True)
for pattern in recipe.exports_sources:
    for file in conanfile.parent.glob(pattern.replace("/*", "")):
        (shutil.copytree if file.is_dir() else shutil.copy)(file, work / "source" / file.name)
for step in ("requirements", "validate", "layout", "generate", "build", "package", "package_info"):
    getattr(recipe, step)()
