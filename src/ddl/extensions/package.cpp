#include "ddl/extensions/package.h"

#include <deque>
#include <sstream>

#include "catalog/library_symbols.h"
#include "common/name_list.h"
#include "extensions/extensions.h"
#include "parser/library_functions.h"
#include "runtime/disk.h"
#include "types/text/encoding.h"
#include "types/text/utf8.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

Result<std::string> read_package_file(const std::string& path) {
    std::string text = TRY(system_disk().read_file(path));
    TRY(check_utf8(text));
    return text;
}

/// Returns the quoted or bare value at the start of `text`, or nullopt unless only a comment follows it.
std::optional<std::string> control_value(std::string_view text) {
    std::size_t at = std::min(text.find_first_of(" \t#"), text.size());
    std::string value(text.substr(0, at));
    if (text.starts_with('\'')) {
        value.clear();
        for (at = 1; at < text.size(); value += text[at++]) {
            if (text.substr(at, 2) == "''" || (text[at] == '\\' && at + 1 < text.size()))
                ++at;
            else if (text[at] == '\'')
                break;
        }
        if (at++ == text.size()) return std::nullopt;
    }
    const std::string_view rest = trim_spaces(text.substr(at));
    if (at == 0 || (!rest.empty() && !rest.starts_with('#'))) return std::nullopt;
    return value;
}

Status set_control_parameter(std::string_view name, const std::string& value,
                             const std::string& path, ExtensionControl& control) {
    const std::map<std::string_view, std::string*> strings{
        {"default_version", &control.default_version},
        {"comment", &control.comment},
        {"schema", &control.schema},
        {"directory", &control.directory}};
    const std::map<std::string_view, bool*> flags{{"relocatable", &control.relocatable},
                                                  {"superuser", &control.superuser},
                                                  {"trusted", &control.trusted}};
    if (strings.contains(name)) {
        *strings.at(name) = value;
    } else if (flags.contains(name)) {
        std::string unused;
        const Result<Datum> flag = type_info(type_oid::kBool).parse(value, -1, {}, unused);
        if (!flag.ok())
            return error(SqlState::kInvalidParameterValue,
                         "parameter \"{}\" requires a Boolean value", name);
        *flags.at(name) = flag->as<bool>();
    } else if (name == "requires") {
        control.required.clear();
        for (std::string_view required : split_names(value))
            std::erase(control.required.emplace_back(required), '"');
    } else if (name == "module_pathname") {
        return {};  // only functions in C use it
    } else if (name != "encoding") {
        return error(SqlState::kSyntaxError, "unrecognized parameter \"{}\" in file \"{}\"", name,
                     path);
    } else if (find_encoding(value) != find_encoding(Encoding::kUtf8) &&
               !equals_ignoring_case(value, "sql_ascii")) {
        return not_supported(fmt::format("an extension script in encoding \"{}\"", value));
    }
    return {};
}

Status read_control_file(const std::string& path, ExtensionControl& control) {
    std::istringstream lines(TRY(read_package_file(path)));
    std::string text;
    for (int number = 1; std::getline(lines, text); ++number) {
        std::string_view line = trim_spaces(text);
        if (line.empty() || line.starts_with('#')) continue;
        const std::string_view name = line.substr(0, line.find_first_of(" \t="));
        line = trim_spaces(line.substr(name.size()));
        const auto value = control_value(trim_spaces(line.substr(line.starts_with('='))));
        if (!value)
            return error(SqlState::kSyntaxError, "syntax error in file \"{}\" line {}", path,
                         number);
        TRY(set_control_parameter(name, *value, path, control));
    }
    if (!control.relocatable || control.schema.empty()) return {};
    return Error(SqlState::kSyntaxError,
                 "parameter \"schema\" cannot be specified when \"relocatable\" is true");
}

Error package_unavailable(std::string_view name) {
    return error(SqlState::kFeatureNotSupported, "extension \"{}\" is not available", name)
        .hint("Query pg_available_extensions to list the available extensions.");
}

/// Removes the lines that start with \echo, which stop psql from running the script.
std::string without_echo_lines(std::string script) {
    script.insert(0, 1, '\n');
    for (std::size_t at = 0; (at = script.find("\n\\echo", at)) != script.npos;)
        script.erase(at, script.find('\n', at + 1) - at);
    return script;
}

/// `link` has the file of a function in C, and perhaps its symbol.
bool is_built_in_symbol(const std::vector<std::string>& link) {
    return std::ranges::any_of(kLibrarySymbols, [&](const LibrarySymbol& known) {
        return known.library == link.front() && (link.size() == 1 || known.symbol == link[1]);
    });
}

Status read_package(const std::string& directory, ExtensionPackage& package) {
    ExtensionControl& control = package.control;
    TRY(read_control_file(fmt::format("{}/{}.control", directory, package.name), control));
    if (!control.directory.starts_with('/'))
        control.directory =
            control.directory.empty() ? directory : directory + "/../" + control.directory;
    const std::string prefix = package.name + "--";
    for (const std::string& file : TRY(system_disk().list(control.directory))) {
        if (!file.starts_with(prefix) || !file.ends_with(".sql")) continue;
        const std::string versions = file.substr(prefix.size(), file.size() - prefix.size() - 4);
        const std::size_t dashes = versions.find("--");
        if (dashes == versions.npos)
            package.scripts[""].insert(versions);
        else
            package.scripts[versions.substr(0, dashes)].insert(versions.substr(dashes + 2));
    }
    for (const std::string& version : package.scripts[""])
        if (!std::ranges::all_of(find_library_functions(TRY(package.script("", version))),
                                 is_built_in_symbol))
            return package_unavailable(package.name)
                .detail("The extension needs a shared library that was built for PostgreSQL.");
    return {};
}

}  // namespace

std::vector<std::string> ExtensionPackage::path(const std::string& from,
                                                const std::string& to) const {
    std::map<std::string, std::vector<std::string>> reached{{from, {}}};
    for (std::deque<std::string> pending{from}; !pending.empty(); pending.pop_front()) {
        const auto targets = scripts.find(pending.front());
        if (targets == scripts.end()) continue;
        for (const std::string& target : targets->second) {
            const auto [entry, is_new] = reached.try_emplace(target, reached.at(pending.front()));
            if (!is_new) continue;
            entry->second.push_back(target);
            pending.push_back(target);
        }
    }
    return reached[to];
}

Result<ExtensionControl> ExtensionPackage::control_of(const std::string& version) const {
    ExtensionControl changed = control;
    if (control.directory.empty()) return changed;
    const std::string file = fmt::format("{}/{}--{}.control", control.directory, name, version);
    if (TRY(system_disk().exists(file))) TRY(read_control_file(file, changed));
    return changed;
}

Result<std::string> ExtensionPackage::script(const std::string& from, const std::string& to) const {
    if (built_in) return built_in->script;
    const std::string path = fmt::format("{}/{}--{}{}.sql", control.directory, name,
                                         from.empty() ? from : from + "--", to);
    return without_echo_lines(TRY(read_package_file(path)));
}

Result<std::vector<std::string>> control_directories(const std::string& path,
                                                     const std::string& data_directory) {
    std::vector<std::string> directories;
    std::istringstream entries(path.empty() ? "$system" : path);
    for (std::string entry; std::getline(entries, entry, ':');) {
        if (entry == "$system") {
            directories.push_back(data_directory + "/extension");
            entry = "/usr/share/postgresql/15";
        }
        if (!entry.starts_with('/'))
            return Error(
                SqlState::kInvalidName,
                "component in parameter \"extension_control_path\" is not an absolute path");
        directories.push_back(entry + "/extension");
    }
    return directories;
}

Result<ExtensionPackage> find_package(std::string_view name,
                                      const std::vector<std::string>& directories) {
    const std::pair<bool, std::string_view> faults[] = {
        {name.find("--") != name.npos, "contain \"--\""},
        {name.starts_with('-') || name.ends_with('-'), "begin or end with \"-\""},
        {name.find('/') != name.npos, "contain directory separator characters"}};
    for (const auto& [applies, fault] : faults)
        if (applies)
            return error(SqlState::kInvalidParameterValue, "invalid extension name: \"{}\"", name)
                .detail(fmt::format("Extension names must not {}.", fault));
    ExtensionPackage package;
    package.name = name;
    if (name == "plpgsql")
        package.control = {.default_version = "1.0",
                           .comment = *DatabaseDescriptor().plpgsql,
                           .schema = "pg_catalog",
                           .trusted = true};
    for (const BuiltInExtension& each : built_in_extensions()) {
        if (each.name != name) continue;
        package.built_in = &each;
        package.control = {.default_version = std::string(each.version),
                           .comment = std::string(each.comment),
                           .schema = std::string(each.fixed_schema),
                           .required = each.required,
                           .relocatable = each.own_schema.empty() && each.fixed_schema.empty(),
                           .trusted = each.trusted};
    }
    if (!package.control.default_version.empty()) {
        package.scripts[""].insert(package.control.default_version);
        return package;
    }
    for (const std::string& directory : directories) {
        if (!TRY(system_disk().exists(fmt::format("{}/{}.control", directory, name)))) continue;
        TRY(read_package(directory, package));
        return package;
    }
    return package_unavailable(name);
}

Result<std::vector<ExtensionPackage>> available_packages(
    const std::vector<std::string>& directories) {
    std::set<std::string> names{"plpgsql"};
    for (const BuiltInExtension& each : built_in_extensions()) names.emplace(each.name);
    for (const std::string& directory : directories) {
        if (!TRY(system_disk().exists(directory))) continue;
        for (const std::string& file : TRY(system_disk().list(directory)))
            if (file.ends_with(".control")) names.insert(file.substr(0, file.rfind('.')));
    }
    std::vector<ExtensionPackage> packages;
    for (const std::string& name : names)
        if (auto package = find_package(name, directories); package.ok())
            packages.push_back(std::move(*package));
    // An extension can be installed only together with those that it requires.
    for (names.clear(); names.size() != packages.size();) {
        names.clear();
        for (const ExtensionPackage& package : packages) names.insert(package.name);
        std::erase_if(packages, [&](const ExtensionPackage& package) {
            return std::ranges::any_of(package.control.required, [&](const auto& name) {
                return !names.contains(std::string(name));
            });
        });
    }
    return packages;
}

}  // namespace aerolith
