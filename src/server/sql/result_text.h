#pragma once

#include <libpq-fe.h>

#include <string>

namespace aerolith {

/// The output options of `aerolith sql`, named as in psql.
struct ResultLayout {
    bool no_align = false;     ///< separate the values by "|" without padding
    bool tuples_only = false;  ///< omit the column names and the row count
};

/// Returns the rows of a result in UTF-8 as a table in the style of psql.
std::string result_text(const PGresult* result, ResultLayout layout);

}  // namespace aerolith
