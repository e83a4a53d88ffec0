"""conan create . --build=missing: the libraries as a package (docs/install.md)."""
from conan import ConanFile
from conan.tools.build import check_min_cppstd
from conan.tools.cmake import CMake, CMakeDeps, CMakeToolchain, cmake_layout
from conan.tools.files import copy


class Bruit(ConanFile):
    name = "bruit"
    version = "0.10.0"
    license = "MIT"
    description = "Fault-tolerant broadcast, and nodes for Maelstrom"
    package_type = "static-library"
    settings = "os", "compiler", "build_type", "arch"
    options = {"journal": [True, False], "simulation": [True, False]}
    default_options = {"journal": False, "simulation": False}
    exports_sources = "CMakeLists.txt", "LICENSE", "cmake/*", "src/*"

    def requirements(self):
        self.requires("boost/[>=1.81 <2]", transitive_headers=True)
        if self.options.journal:
            self.requires("sqlite3/[>=3.37 <4]")
            self.requires("xxhash/[>=0.8 <1]")
        if self.options.simulation:
            self.requires("fmt/[>=9]")
            self.requires("zlib/[>=1.2.13 <2]")

    def validate(self):
        check_min_cppstd(self, 23)

    def layout(self):
        cmake_layout(self)

    def generate(self):
        CMakeDeps(self).generate()
        toolchain = CMakeToolchain(self)
        toolchain.cache_variables.update({
            "BRUIT_PROGRAMS": False,
            "BRUIT_JOURNAL": bool(self.options.journal),
            "BRUIT_SIMULATION": bool(self.options.simulation),
        })
        if self.options.journal:
            toolchain.cache_variables["BRUIT_XXHASH_INCLUDE_DIR"] = self.dependencies["xxhash"].cpp_info.includedir
        toolchain.generate()

    def build(self):
        cmake = CMake(self)
        cmake.configure()
        cmake.build()

    def package(self):
        copy(self, "LICENSE", self.source_folder, self.package_folder + "/licenses")
        CMake(self).install()

    def package_info(self):
        # bruit's own CMake package is the one that users find.
        self.cpp_info.set_property("cmake_find_mode", "none")
        self.cpp_info.builddirs = ["lib/cmake/bruit"]
