#include "catalog/filtered_source.h"

#include <map>

namespace aerolith {
namespace {

std::map<Oid, FilteredSource>& filtered_sources_by_table() {
    static std::map<Oid, FilteredSource> sources;
    return sources;
}

}  // namespace

void FilteredSource::install(Oid table, FilteredSource source) {
    filtered_sources_by_table()[table] = source;
}

const FilteredSource* FilteredSource::find(Oid table) {
    const auto found = filtered_sources_by_table().find(table);
    return found == filtered_sources_by_table().end() ? nullptr : &found->second;
}

}  // namespace aerolith
