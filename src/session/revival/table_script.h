#pragma once

#include "session/revival/past_tables.h"

namespace aerolith {

/// The statements that make past tables again.
struct TableScript {
    struct Step {
        std::string sql;           ///< one statement or several
        std::string part;          ///< what is left out when it fails; empty: it has to succeed
        std::string failure = {};  ///< why `sql` could not be written; empty if it was
    };

    /// Theirs, with the names that they, their indexes and their sequences are to have.
    CatalogPtr named;
    std::vector<Step> before_rows, after_rows;
};

/// What comes along under a name that is taken by now gets "_restored" behind it.
Result<TableScript> write_table_script(const PastTables& past, Backend& session);

}  // namespace aerolith
