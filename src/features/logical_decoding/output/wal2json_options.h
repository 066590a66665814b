#pragma once

#include <set>

#include "features/logical_decoding/output/output_options.h"
#include "replication/stream/change.h"

namespace aerolith {

/// The options of the wal2json plugin, as of its version 2.6.
struct Wal2JsonOptions {
    /// Fails with 22023 for an unknown option or value, and with 42602 for a malformed list.
    static Result<Wal2JsonOptions> parse(const OutputOptions& options);
    bool selects_table(std::string_view schema, std::string_view table) const;
    bool selects_message(const std::string& prefix) const;

    /// An element of add-tables or filter-tables. A missing part matches every name.
    struct TablePattern {
        std::optional<std::string> schema, table;
    };

    std::int64_t format_version = 1;
    // The include-* options.
    bool transaction = true, xids = false, timestamp = false, origin = false, lsn = false;
    bool schemas = true, types = true, type_oids = false, typmod = true, domain_data_type = false;
    bool positions = false, not_null = false, defaults = false, primary_key = false;

    bool numbers_as_strings = false, pretty = false, in_chunks = false;
    std::set<StreamChange::Kind> omitted_actions;
    std::vector<TablePattern> added_tables = {TablePattern()}, filtered_tables;
    std::vector<std::string> added_prefixes, filtered_prefixes, filtered_origins;
};

}  // namespace aerolith
