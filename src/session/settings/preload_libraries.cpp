#include "session/settings/preload_libraries.h"

#include "common/name_list.h"
#include "extensions/extensions.h"

namespace aerolith {
namespace {

std::string_view plain_library_name(std::string_view name) {
    if (name.size() > 1 && name.starts_with('"') && name.ends_with('"'))
        name = name.substr(1, name.size() - 2);
    for (const std::string_view directory : {"$libdir/", "plugins/"})
        if (name.starts_with(directory)) name.remove_prefix(directory.size());
    if (name.ends_with(".so")) name.remove_suffix(3);
    return name;
}

}  // namespace

Status check_preload_libraries(std::string_view list) {
    constexpr std::string_view kModules[] = {"auto_explain", "plpgsql", "safeupdate"};
    for (const std::string_view written : split_names(list)) {
        const std::string_view name = plain_library_name(written);
        if (!name.empty() && std::ranges::count(kModules, name) == 0 &&
            std::ranges::count(built_in_extensions(), name, &BuiltInExtension::name) == 0)
            return not_supported(fmt::format("the library \"{}\"", name))
                .hint(
                    "Only auto_explain, safeupdate and the built-in extensions can be preloaded.");
    }
    return {};
}

bool preloads_library(std::string_view list, std::string_view library) {
    return std::ranges::count(split_names(list), library, plain_library_name) > 0;
}

}  // namespace aerolith
