#include "sysviews/filtered_sources.h"

#include <algorithm>

namespace aerolith {
namespace {

using FilteredProducer = Status (*)(SystemViewContext&, const ObjectFilter&,
                                    const VirtualTable::Emit&);

template <FilteredProducer produce>
Status produce_unfiltered(SystemViewContext& context, const VirtualTable::Emit& emit) {
    return produce(context, {}, emit);
}

template <FilteredProducer produce>
FilteredSource::Reader open_filtered_reader(SystemViewContext& context) {
    SessionCatalog& state = context.session.catalog_state();
    return [&context, &state, catalog = state.current(), path = state.search_path()](
               const ObjectFilter& filter, const VirtualTable::Emit& emit) {
        const auto current_catalog = state.replaced_by(catalog);
        const auto current_path = state.with_search_path(path);
        return produce(context, filter, emit);
    };
}

std::int16_t system_column_number(const VirtualTable& table, std::string_view name) {
    const auto found = std::ranges::find(table.columns, name, &VirtualTable::Column::name);
    return static_cast<std::int16_t>(
        found == table.columns.end() ? 0 : found - table.columns.begin() + 1);
}

template <FilteredProducer produce>
void attach_producer(VirtualTable& table, std::string_view oid_column,
                     std::string_view name_column) {
    table.produce = produce_unfiltered<produce>;
    FilteredSource::install(
        table.oid, {system_column_number(table, oid_column),
                    system_column_number(table, name_column), open_filtered_reader<produce>});
}

}  // namespace

void attach_filtered_source(VirtualTable& table) {
#define FILTERED_SOURCE(schema_name, table_name, oid_column, name_column) \
    if (table.schema == #schema_name && table.name == #table_name)        \
        attach_producer<produce_##table_name>(table, oid_column, name_column);
#include "sysviews/facts/filtered_sources.def"
#undef FILTERED_SOURCE
}

}  // namespace aerolith
