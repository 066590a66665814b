// The postgis extension. See README.md.
#include <boost/algorithm/string/replace.hpp>

#include "common/name_list.h"
#include "extensions/postgis/parts.h"
#include "extensions/support/definitions.h"

namespace aerolith {
namespace postgis {
namespace {

std::string_view short_version() {
    return "3.3 USE_GEOS=1 USE_PROJ=1 USE_STATS=1";
}
std::string_view library_version() {
    return "3.3.2";
}
std::string_view geos_version() {
    return GEOSversion();
}

std::string full_version() {
    return fmt::format(R"(POSTGIS="{}" [EXTENSION] GEOS="{}" PROJ="{}" (built into AerolithDB))",
                       library_version(), geos_version(), proj_version());
}

constexpr Definition kVersions[] = {
    strict<short_version>("postgis_version() -> text"),
    strict<library_version>(
        "postgis_lib_version|postgis_scripts_installed|postgis_scripts_released() -> text"),
    strict<geos_version>("postgis_geos_version() -> text"),
    strict<proj_version>("postgis_proj_version() -> text"),
    strict<full_version>("postgis_full_version() -> text"),
};

/// Appends the functions that a Definition abbreviates.
void expand(const Definition& definition, std::vector<NativeFunction>& functions) {
    const std::string_view text = definition.declaration;
    const std::size_t open = text.find('('), close = text.rfind(") -> ");
    for (std::size_t start = 0, end; start < open; start = end + 1) {
        end = std::min(text.find('|', start), open);
        for (std::size_t last = open; last < close;) {
            last = std::min(text.find(';', last + 1), close);
            for (const std::string_view type : split_names(definition.types)) {
                std::string declaration =
                    fmt::format("{}{}{}", text.substr(start, end - start),
                                text.substr(open, last - open), text.substr(close));
                std::ranges::replace(declaration, ';', ',');
                boost::replace_all(declaration, "$", type);
                functions.push_back({std::move(declaration),
                                     definition.kernel,
                                     {},
                                     definition.traits,
                                     definition.open,
                                     definition.aggregate});
                if (definition.traits & NativeFunction::kUsesSession)
                    functions.back().needs_session = has_user_systems;
                if (!definition.operator_name.empty())
                    functions.back().operators.push_back({std::string(definition.operator_name),
                                                          std::string(definition.commutator)});
            }
        }
    }
}

}  // namespace
}  // namespace postgis

BuiltInExtension postgis_extension() {
    using namespace postgis;
    BuiltInExtension extension{"postgis", library_version(),
                               "geometry and geography types, with spatial functions and indexes"};
    extension.trusted = false;  // it adds implicit casts from text and bytea
    extension.types = spatial_types();
    extension.prologue = kPrologue;
    extension.script = kScript;
    for (const Definitions list :
         {Definitions(kVersions), modifier_functions(), accessors(), aggregates(), constructors(),
          conversions(), editors(), geodetic(), linear_referencing(), measures(), operators(),
          overlays(), predicates(), processing(), simplification(), tiles()})
        for (const Definition& definition : list) expand(definition, extension.functions);
    add_comparisons(extension, "geometry");
    add_comparisons(extension, "geography");
    extension.operator_classes = {
        ordered_class("btree_geometry_ops", "btree", "geometry"),
        ordered_class("btree_geography_ops", "btree", "geography"),
        ordered_class("hash_geometry_ops", "hash", "geometry"),
        ordered_class("gist_geometry_ops_2d", "gist", "geometry"),
        ordered_class("gist_geometry_ops_nd", "gist", "geometry", false),
        ordered_class("gist_geography_ops", "gist", "geography"),
        ordered_class("spgist_geometry_ops_2d", "spgist", "geometry"),
        ordered_class("spgist_geometry_ops_3d", "spgist", "geometry", false),
        ordered_class("spgist_geometry_ops_nd", "spgist", "geometry", false),
        ordered_class("spgist_geography_ops_nd", "spgist", "geography"),
        ordered_class("brin_geometry_inclusion_ops_2d", "brin", "geometry"),
        ordered_class("brin_geometry_inclusion_ops_3d", "brin", "geometry", false),
        ordered_class("brin_geometry_inclusion_ops_4d", "brin", "geometry", false),
        ordered_class("brin_geography_inclusion_ops", "brin", "geography")};
    return extension;
}

}  // namespace aerolith
