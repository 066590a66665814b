#pragma once

#include "features/undrop/past_tables.h"

namespace aerolith {

/// The DDL statements that recreate a set of PastTables.
struct TableScript {
    struct Step {
        std::string sql;  ///< one statement or several
        /// Names what this step creates (such as a trigger), for the warning if it fails and is skipped. Empty if the
        /// step must succeed.
        std::string part;
        std::string failure = {};  ///< why `sql` could not be generated, or empty
    };

    /// The catalog of the PastTables, with the tables, indexes and sequences renamed to the names that they will get.
    CatalogPtr named;
    std::vector<Step> before_rows, after_rows;
};

/// Generates the DDL statements that recreate the tables in `past`. A dependent object (index, sequence or partition)
/// whose name is now taken gets the suffix "_restored". Fails with 42P07 if the name of a requested table is taken.
Result<TableScript> write_table_script(const PastTables& past, Backend& session);

}  // namespace aerolith
