#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/result.h"

// Finds the extensions that can be installed, and reads their control and script files (PostgreSQL manual, 38.17).
namespace aerolith {

struct BuiltInExtension;

/// The parameters of a control file.
struct ExtensionControl {
    std::string default_version, comment, schema, directory;
    std::vector<std::string> required;
    bool relocatable = false, superuser = true, trusted = false;
};

/// An extension that is built in, or that consists of a control file and SQL scripts.
struct ExtensionPackage {
    std::string name;
    ExtensionControl control;
    const BuiltInExtension* built_in = nullptr;
    /// Maps a version to the versions that one script leads to. Installation scripts start at the empty version.
    std::map<std::string, std::set<std::string>> scripts;

    /// Returns the versions after `from` on the shortest chain of scripts to `to`. Empty if there is no chain.
    std::vector<std::string> path(const std::string& from, const std::string& to) const;
    /// Returns `control` with the changes of the version's secondary control file.
    Result<ExtensionControl> control_of(const std::string& version) const;
    /// Returns the text of the script from one version to another.
    Result<std::string> script(const std::string& from, const std::string& to) const;
};

/// Returns the directories with control files for a value of extension_control_path. Its entry `$system` stands for
/// `<data_directory>/extension` and the directory of Debian's packages. Fails with 42602 for a relative path.
Result<std::vector<std::string>> control_directories(const std::string& path,
                                                     const std::string& data_directory);
/// Looks among the built-in extensions, then in `directories`. Fails with 0A000 if the extension is absent or needs a
/// shared library, and with 22023 for an invalid name.
Result<ExtensionPackage> find_package(std::string_view name,
                                      const std::vector<std::string>& directories);
/// Returns all packages that find_package() accepts, ordered by name.
Result<std::vector<ExtensionPackage>> available_packages(
    const std::vector<std::string>& directories);

}  // namespace aerolith
